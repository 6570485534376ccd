import { joinHostPort } from '@lictor/base';
import { requires } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { canUseNamespaces } from '../cluster/support/namespaces.ts';
import { LICTOR, missingPrograms, until } from '../support/process.ts';
import { ENVOY } from '../traffic/support/mesh.ts';
import { Host } from './support/host.ts';

/** The addresses of the machine with the number N. Its agent is to advertise the first one. */
const LAYOUTS = {
  'IPv4-only': ['10.0.0.N'],
  'IPv6-only': ['fd00::N'],
  'dual-stack': ['10.0.0.N', 'fd00::N'],
  'multi-homed': ['10.0.0.N', '198.51.100.N', '198.51.100.1N', 'fd00::N', 'fd00::1N'],
};
/** Asks each server in the arguments from several ports, which reach different threads. The resolver drops replies from other addresses. */
const ASK_DNS = `
  for (const server of process.argv.slice(1)) for (let round = 0; round < 20; round++) {
    const resolver = new dns.promises.Resolver({ tries: 2 });
    resolver.setServers([server]);
    console.log((await resolver.resolveSrv('consul.service.consul'))[0].port);
  }`;
const WEB = { Name: 'web', Connect: { SidecarService: { Proxy: { Upstreams: [{ DestinationName: 'api', LocalBindPort: 9000 }] } } } };
const PASSING = { TTL: '1h', Status: 'passing' };

/** The application of `api` is its agent's HTTP API. */
const callApi = (host: Host): Promise<string> => host.curl('localhost:9000/v1/status/leader');
const eventually = <Value>(condition: () => Promise<Value>, what: string) => until(condition, what, { retryErrors: true });

async function configure(host: Host, layout: readonly string[], number: number): Promise<string[]> {
  const addresses = layout.map((address) => address.replace('N', String(number)));
  const commands = addresses.map((address) => `ip address add dev eth0 ${address}/${address.includes(':') ? '64 nodad' : '24'}`);
  if (!addresses.join().includes(':')) commands.push('echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6');
  await host.run('sh', '-ec', commands.join('\n'));
  await until(async () => (await host.run('ip', 'link', 'show', 'eth0')).includes('state UP'), 'the link is up');
  return addresses;
}

describe.skipIf(!requires('root, for network namespaces', canUseNamespaces()) || missingPrograms('curl', 'nsenter').length > 0)(
  'with default settings',
  { timeout: 120_000 },
  () => {
    it.each(Object.entries(LAYOUTS))('%s machines form a cluster and a mesh, and serve at every address', async (_name, layout) => {
      const [server, client] = [await Host.boot(), await Host.boot()];
      await server.connectTo(client);
      const [addresses] = await Promise.all([configure(server, layout, 1), configure(client, layout, 2)]);
      await client.startNameServer('10.0.0.1', 'fd00::1');
      const flags = ['-server', '-bootstrap', '-node=server', '-data-dir=data', '-client=0.0.0.0', '-log-level=debug'];
      const agent = server.start('env', 'LICTOR_THREADS=2-2', LICTOR, 'agent', ...flags);
      await agent.waitFor(/agent running!/);
      await client.startAgent('-node=client', '-retry-join=servers');

      await server.register('service', { Name: 'api', Port: 8500, Connect: { SidecarService: {} } });
      await client.register('service', WEB);
      const sidecar = server.start('env', 'LICTOR_THREADS=2-2', LICTOR, 'connect', 'proxy', '-sidecar-for=api', '-access-log=-');
      client.start(LICTOR, 'connect', 'proxy', '-sidecar-for=web');
      const leader = JSON.stringify(joinHostPort(addresses[0]!, 8300));
      expect(await eventually(() => callApi(client), 'a call through the mesh')).toBe(leader);

      expect(await client.run(LICTOR, 'event', '-name=deploy')).toContain('Event ID');
      await until(async () => (await server.curl('localhost:8500/v1/event/list')).includes('deploy'), 'the event has arrived');
      for (const address of addresses) expect(await client.curl(`${joinHostPort(address, 8500)}/v1/status/leader`)).toBe(leader);
      const servers = addresses.map((address) => joinHostPort(address, 8600));
      expect(await client.run(process.execPath, '-e', ASK_DNS, ...servers)).toMatch(/^(?:8300\n?)+$/);
      await sidecar.waitFor(/"outcome"/);
      expect(agent.output + sidecar.output).not.toMatch(/::ffff:|send-failed/);
    });

    it.skipIf(ENVOY === undefined)('Envoy serves at the address of an IPv6 node, as a sidecar and as a gateway', async () => {
      const host = await Host.boot();
      await host.run('ip', 'address', 'add', 'dev', 'lo', 'fd00::1/64', 'nodad');
      const entry = 'kind = "ingress-gateway" name = "edge" listeners = [{ port = 8080 services = [{ name = "api" }] }]';
      await host.startAgent('-dev', '-bind=fd00::1', `-hcl=config_entries { bootstrap = [{ ${entry} }] }`);
      const Expose = { Paths: [{ Path: '/v1/status/leader', ListenerPort: 8081 }] };
      await host.register('service', { Name: 'api', Port: 8500, Connect: { SidecarService: { Check: PASSING, Proxy: { Expose } } } });
      await host.register('service', { Kind: 'ingress-gateway', Name: 'edge' });
      const envoys = ['api-sidecar-proxy', 'edge'].map((id, at) =>
        host.start(
          LICTOR,
          'connect',
          'envoy',
          `-proxy-id=${id}`,
          `-envoy-binary=${ENVOY}`,
          `-admin-bind=127.0.0.1:${19_000 + at}`,
          '--',
          '--concurrency',
          '1',
        ),
      );
      onTestFinished(async () => void (await Promise.all(envoys.map((envoy) => envoy.stop('SIGTERM')))));
      for (const address of ['[fd00::1]:8080', '[fd00::1]:8081', '127.0.0.1:8080', '127.0.0.1:8081'])
        expect(await eventually(() => host.curl(`${address}/v1/status/leader`), `a call to ${address}`)).toBe('"[fd00::1]:8300"');
    });

    it('0.0.0.0 leaves its ports at an IPv6 address that is listed with it', async () => {
      const host = await Host.boot();
      await host.startAgent('-dev', '-client=0.0.0.0 ::1');
      const answers = await eventually(() => host.run(process.execPath, '-e', ASK_DNS, '127.0.0.2:8600', '[::1]:8600'), 'DNS answers');
      expect(answers).toMatch(/^(?:8300\n?)+$/);
    });

    it('names without an answer fail only their own checks', async () => {
      const host = await Host.boot();
      await Promise.all([host.startNameServer('127.0.0.1'), host.startAgent('-dev')]);
      const register = async (name: string, Timeout: string): Promise<void> => {
        const targets = { TCP: `${name}:8500`, HTTP: `http://${name}:8500/v1/status/leader`, GRPC: `${name}:8502` };
        for (const [kind, target] of Object.entries(targets))
          await host.register('check', { Name: `${name} ${kind}`, [kind]: target, Interval: '1s', Timeout });
      };
      const outputsOf = async (name: string): Promise<string[]> => {
        const checks = JSON.parse(await host.curl('localhost:8500/v1/agent/checks')) as Record<string, { Output: string }>;
        return ['TCP', 'HTTP', 'GRPC'].map((kind) => checks[`${name} ${kind}`]?.Output ?? '');
      };
      for (const name of ['silent1', 'silent2', 'silent3']) await register(name, '100ms');
      await until(async () => !(await outputsOf('silent3')).includes(''), 'the checks have timed out');
      for (const name of ['localhost', 'db', 'ipv4.db']) await register(name, '5s');
      const reached = [/Success/, /200 OK/, /success|Unimplemented/].map((pattern) => expect.stringMatching(pattern));
      for (const name of ['localhost', 'db', 'ipv4.db']) await expect.poll(() => outputsOf(name)).toEqual(reached);
    });

    it('a fast IPv6 answer does not cut off a slow IPv4 answer', async () => {
      const host = await Host.boot();
      await Promise.all([host.startNameServer('127.0.0.1', 'fd00::99'), host.startAgent('-dev')]);
      await host.register('check', { Name: 'slow', TCP: 'slow.corp.test:8500', Interval: '1s', Timeout: '30s' });
      await expect.poll(() => host.curl('localhost:8500/v1/agent/checks')).toContain('Success');
    });

    it('sidecars use the last known addresses while the name server is silent', async () => {
      const host = await Host.boot();
      const [nameServer] = await Promise.all([host.startNameServer('127.0.0.1'), host.startAgent('-dev')]);
      const SidecarService = { Check: PASSING, Proxy: { LocalServiceAddress: 'application' } };
      await host.register('service', { Name: 'api', Address: 'api.corp.test', Port: 8500, Connect: { SidecarService } });
      await host.register('service', WEB);
      host.start(LICTOR, 'connect', 'proxy', '-all');
      const leader = await eventually(() => callApi(host), 'a call through the mesh');
      nameServer.write('\n');
      await until(async () => (await callApi(host)) === leader && nameServer.output.includes('ignored'), 'a lookup without an answer');
      expect(await callApi(host)).toBe(leader);
    });
  },
);
