import { freePort } from '@lictor/base/system';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type FakeAgent, startFakeAgent } from '../../testing/fake-agent.ts';
import { run } from '../../testing/run.ts';

/** Serves these pages. It also stands in for an agent that refuses every question. */
async function serve(pages: Readonly<Record<string, unknown>>): Promise<FakeAgent> {
  const server = await startFakeAgent(Object.fromEntries(Object.entries(pages).map(([path, body]) => [`GET ${path}`, { body }])));
  onTestFinished(() => server.close());
  return server;
}

const troubleshoot = (line: string, { address }: FakeAgent) =>
  run(`troubleshoot ${line}`, { agent: address, env: { ENVOY_ADMIN_ENDPOINT: address } });

describe('troubleshoot ports', () => {
  it('tells open ports from closed ones, in the order of the list', async () => {
    const [{ address }, closed] = await Promise.all([serve({}), freePort()]);
    const open = address.split(':')[1];
    const stdout = `TCP: Port ${closed} on 127.0.0.1 is closed, unreachable, or the connection timed out.\nTCP: Port ${open} on 127.0.0.1 is open.\n`;
    for (const options of [{ agent: '127.0.0.1' }, { agent: `http://${address}` }])
      expect(await run(`troubleshoot ports -ports=${closed},${open}`, options)).toEqual({ exitCode: 0, stdout, stderr: '' });
  });

  it.each([
    ['-ports=x', '-host is required'],
    ['-host=127.0.0.1 -ports=http', '"http" is not a port'],
    ['-host=127.0.0.1 -ports=65536', '"65536" is not a port'],
    [`-host=127.0.0.1 -ports=${'x,'.repeat(256)}x`, 'at most 256 ports'],
  ])('refuses bad flags (%#)', async (flags, message) => {
    expect(await run(`troubleshoot ports ${flags}`)).toMatchObject({ exitCode: 1, stdout: '', stderr: expect.stringContaining(message) });
  });
});

describe('an Envoy with faults that a running mesh does not have', () => {
  const chain = (ip: string, typed_config: object) => ({
    filter_chain_match: { prefix_ranges: [{ address_prefix: ip }] },
    filters: [{ typed_config }],
  });
  const listener = {
    name: 'outbound_listener:127.0.0.1:15001',
    address: { socket_address: { address: '127.0.0.1', port_value: 15_001 } },
    filter_chains: [chain('240.0.0.1', { rds: { route_config_name: 'api' } }), chain('192.0.2.1', { cluster: 'db' })],
  };
  const pages = {
    '/config_dump': { configs: [{ dynamic_listeners: [{ active_state: { listener } }, { name: 'warming' }] }] },
    '/certs': { certificates: [{ cert_chain: [{ expiration_time: '2001-01-01T00:00:00Z' }] }] },
    '/clusters': {},
    '/stats': { stats: [{ value: 2 }, { value: 1 }] },
  };

  it("has its upstreams listed from the address ranges of Consul's listeners", async () => {
    expect((await troubleshoot('upstreams', await serve(pages))).stdout).toMatch(
      /\(2\)\nIPs .*\n240\.0\.0\.1\ttrue .*\n192\.0\.2\.1\tfalse +\tdb /,
    );
  });

  it.each([
    ['240.0.0.1', ['No route for upstream "240.0.0.1"', 'No clusters found on route or listener']],
    ['192.0.2.1', ['No cluster "db" for upstream "192.0.2.1"']],
  ])('has each fault of %s named', async (ip, faults) => {
    const { exitCode, stdout } = await troubleshoot(`proxy -upstream-ip=${ip}`, await serve(pages));
    expect([exitCode, stdout.match(/(?<=^ ! ).*/gm)]).toEqual([
      0,
      ['Certificate chain is expired', 'Envoy has 3 rejected configurations', ...faults],
    ]);
  });
});

describe('troubleshoot proxy', () => {
  it.each([
    ['proxy', {}, '-upstream-envoy-id OR -upstream-ip is required.'],
    ['proxy -upstream-envoy-id=db -envoy-admin-endpoint=x', {}, 'Invalid Envoy Admin endpoint: address x: missing port in address'],
    ['proxy -upstream-envoy-id=db', {}, 'this is not the admin endpoint of a sidecar'],
    ['upstreams', { '/status': { Proxies: [{ ID: 'a' }, { ID: 'b' }] } }, '-proxy-id must be one of: a, b'],
    ['proxy -upstream-ip=240.0.0.1', { '/status': { PlaintextCallers: [], Upstreams: [] } }, 'this proxy is not in transparent mode'],
  ])('%s fails with its reason', async (line, pages, message) => {
    expect(await troubleshoot(line, await serve(pages))).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(message) });
  });
});
