import { connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts } from '../support/process.ts';
import { ask, createEchoApp } from './support/apps.ts';
import { PROXIES, TestMesh } from './support/mesh.ts';

const ring = (RingHashConfig: object) => ({
  Kind: 'service-resolver',
  Name: 'stock',
  LoadBalancer: { Policy: 'ring_hash', RingHashConfig },
});
const defaults = (fields: object) => ({ Kind: 'proxy-defaults', Name: 'global', ...fields });

/** The servers accept each of these, as Consul's do. */
const ENTRIES = {
  'a cluster that cannot be encoded': ring({ MaximumRingSize: -1 }),
  'a cluster that Envoy rejects': ring({ MaximumRingSize: 2 ** 24 }),
  'a public listener that cannot be built': defaults({ Config: { envoy_public_listener_json: '{' } }),
  'a required extension that fails': defaults({
    EnvoyExtensions: [
      { Name: 'builtin/ext-authz', Required: true, Arguments: { Config: { GrpcService: { Target: { Service: { Name: 'absent' } } } } } },
    ],
  }),
  'listeners that Envoy rejects': defaults({ AccessLogs: { Enabled: true, TextFormat: '%NO_SUCH_OPERATOR%' } }),
};

const CALLEES = (
  [
    ['built-in', 'sidecar', 'tcp'],
    ['Envoy', 'sidecar', 'tcp'],
    ['Envoy', 'sidecar', 'http'],
    ['Envoy', 'terminating-gateway', 'tcp'],
  ] as const
).filter(([kind]) => PROXIES.includes(kind));

describe.each(CALLEES)('the %s %s of a service with the protocol %s', (kind, role, Protocol) => {
  const agentConnections: Socket[] = [];
  let mesh: TestMesh;
  let port = 0;
  const decide = async (Action: string): Promise<void> => {
    await mesh.write({ Kind: 'service-intentions', Name: 'shop', Sources: [{ Name: 'web', Action }] });
    await expect.poll(async () => ((await ask(port).catch(() => undefined))?.status === 200 ? 'allow' : 'deny')).toBe(Action);
  };

  beforeAll(async () => {
    mesh = await TestMesh.start();
    const [Port] = await freePorts(1);
    const relay = createServer((socket) => {
      agentConnections.push(socket);
      pipeline(socket, connect(mesh.agent.ports.grpc, '127.0.0.1'), socket, () => undefined);
    });
    if (kind === 'Envoy')
      mesh.flags.set(role === 'sidecar' ? 'shop-sidecar-proxy' : 'exit', [`-grpc-addr=127.0.0.1:${await mesh.listen(relay)}`]);
    await mesh.write({ Kind: 'service-defaults', Name: 'shop', Protocol });
    if (role === 'sidecar') await mesh.service('shop', { kind, proxy: { Upstreams: [{ DestinationName: 'stock', LocalBindPort: Port }] } });
    else {
      await mesh.write({ Kind: role, Name: 'exit', Services: [{ Name: 'shop' }, { Name: 'stock' }] });
      await mesh.put('/v1/agent/service/register', { Name: 'shop', Port: await mesh.listen(createEchoApp('shop')) });
      await mesh.put('/v1/agent/service/register', { Kind: role, Name: 'exit', Address: '127.0.0.1', Port });
      await mesh.run('exit', kind);
    }
    port = (await mesh.caller('shop')).shop;
  });
  afterAll(() => mesh.stop());

  const entries = Object.entries(ENTRIES).filter(([name]) => role === 'sidecar' || !/public listener|extension/.test(name));

  it.each(entries)('follows its intentions in spite of %s, also after a reconnect', async (_, entry) => {
    const status = async () => (await mesh.agent.json<{ State: string }[]>('/v1/agent/lictor/proxies')).map(({ State }) => State).join();
    const isReported = () => expect.poll(status).toMatch(kind === 'Envoy' ? /rejected|failed/ : /current,current/);
    await decide('allow');
    await mesh.write(entry);
    await isReported();
    await decide('deny');
    await decide('allow');
    await isReported();
    for (const socket of agentConnections.splice(0)) socket.destroy();
    await decide('deny');
    await decide('allow');
    await isReported();
    await mesh.remove(entry.Kind, entry.Name);
    await expect.poll(status).toBe('current,current');
  });
});
