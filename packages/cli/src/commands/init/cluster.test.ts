import { describe, expect, it } from 'vitest';
import { parseNode, planCluster, warnOfServerCount } from './cluster.ts';

const server = (text: string) => parseNode('server', text, '-server');
const client = (text: string) => parseNode('client', text, '-client');

describe('parseNode', () => {
  it.each(['fd00::1', '[fd00::1]', 'FD00:0:0::0001'])('gives %s its canonical form', (address) => {
    expect(server(`s1=${address}`)).toEqual({ role: 'server', name: 's1', address: 'fd00::1' });
  });

  it.each(['', '..', 'a/b', 'S1', '-a', 'a-', 'a b', '$(id)', 'a"', 'a'.repeat(64)])('refuses the name %j', (name) => {
    expect(() => server(`${name}=10.0.0.1`)).toThrow('a name has 1 to 63 lowercase letters');
  });

  it.each(['', 'host', '10.0.0.1:8301', '10.0.0.256', '010.0.0.1', 'fe80::1%eth0', '[fd00::1]:1'])('refuses the address %j', (address) => {
    expect(() => server(`s1=${address}`)).toThrow('expected an IPv4 or IPv6 address');
  });

  it.each(['0.0.0.0', '::', '224.0.0.1', '255.255.255.255', 'ff02::1', 'fe80::1', '::ffff:10.0.0.1'])(
    'refuses %s as unreachable',
    (address) => {
      expect(() => server(`s1=${address}`)).toThrow('cannot reach');
    },
  );

  it("refuses a missing address, and the name of the operator's folder", () => {
    expect(() => server('s1')).toThrow('-server "s1": expected NAME=ADDRESS');
    expect(() => server('operator=10.0.0.1')).toThrow('reserved');
  });
});

describe('planCluster', () => {
  const first = server('s1=10.0.0.1');
  const existing = planCluster(undefined, 'east', [first]);

  it('adds only new nodes, and keeps the datacenter and the first servers', () => {
    const later = server('s2=10.0.0.2');
    expect(planCluster(existing, '', [first, later])).toEqual({ datacenter: 'east', firstServers: ['s1'], nodes: [first, later] });
  });

  it.each([server('s1=10.0.0.2'), server('s2=10.0.0.1'), client('s1=10.0.0.1')])('refuses the conflicting node %j', (node) => {
    expect(() => planCluster(existing, '', [node])).toThrow('has the name or the address of the server s1=10.0.0.1');
  });

  it('refuses clusters that cannot work', () => {
    expect(() => planCluster(undefined, '', [client('c1=10.0.0.4')])).toThrow('needs a server');
    expect(() => planCluster(undefined, 'a.b', [first])).toThrow('The datacenter "a.b"');
    expect(() => planCluster(existing, 'west', [])).toThrow('belongs to the datacenter east');
    expect(() => planCluster(existing, '', [client('c1=fd00::4')])).toThrow('IPv4 and IPv6');
    expect(() => planCluster(existing, '', [client('c1=127.0.0.1')])).toThrow('IPv4 and loopback');
  });

  it('warns of one server and of even numbers', () => {
    const counts = [1, 2, 3, 4, 5];
    const servers = counts.map((number) => server(`s${number}=10.0.0.${number}`));
    expect(counts.filter((count) => warnOfServerCount(planCluster(undefined, '', servers.slice(0, count))))).toEqual([1, 2, 4]);
  });
});
