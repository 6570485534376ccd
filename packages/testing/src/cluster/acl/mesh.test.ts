import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { READ_NODES, serviceRules, startAclCluster } from './testing/harness.ts';

const ALLOW = 'default_intention_policy = "allow"';

/** Starts `web`, which calls the echo service `db` on another agent. Each sidecar has only its service's identity. */
async function startMesh(hcl: string) {
  const echo = createServer((socket) => socket.on('error', () => undefined).pipe(socket)).listen(0, '127.0.0.1');
  onTestFinished(() => void echo.close());
  await once(echo, 'listening');
  const { port } = echo.address() as AddressInfo;
  const started = await startAclCluster({ hcl });
  const tokenOf = (ServiceName: string, ExpirationTTL: string) =>
    started.createToken(READ_NODES, { ServiceIdentities: [{ ServiceName }], ExpirationTTL });
  const tokens = { web: await tokenOf('web', '1h'), db: await tokenOf('db', '2m') };
  await started.leader.addService({ name: 'db', port, token: tokens.db.secret });
  const web = await started.agent.addService({ name: 'web', port, upstreams: ['db'], token: tokens.web.secret });
  await expect.poll(() => started.manage('GET health/connect/db?passing')).toContain('db-sidecar-proxy');
  const dial = (): Socket => connect(web.upstreamPort('db'), '127.0.0.1').on('error', () => undefined);
  const connects = (): Promise<boolean> => {
    const socket = dial();
    return echoes(socket).finally(() => socket.end());
  };
  const open = async (): Promise<Socket> => {
    await expect.poll(connects).toBe(true);
    const socket = dial();
    expect(await echoes(socket)).toBe(true);
    return socket;
  };
  return { ...started, tokens, connects, open };
}

function echoes(socket: Socket): Promise<boolean> {
  if (socket.destroyed) return Promise.resolve(false);
  socket.write('ping');
  return new Promise((resolve) => socket.once('data', () => resolve(true)).once('close', () => resolve(false)));
}

describe('a sidecar with a service identity', () => {
  it('denies by the default policy until an intention allows', async () => {
    const { manage, connects } = await startMesh('');
    expect(await connects()).toBe(false);
    await manage('PUT connect/intentions/exact?source=web&destination=db', { Action: 'allow' });
    await expect.poll(connects).toBe(true);
  });

  it('allows by default in log-only mode', async () => {
    const { connects } = await startMesh('acl { log_only = true }');
    await expect.poll(connects).toBe(true);
  });

  it.each(['web', 'db'] as const)('carries no connections while the token of %s lacks service:write', async (name) => {
    const { cluster, tokens, connects, open } = await startMesh(ALLOW);
    const socket = await open();
    await tokens[name].setRules(`service "${name}" { policy = "deny" }`);
    await cluster.clock.advance(1000);
    expect([await echoes(socket), await connects()]).toEqual([false, false]);
    await tokens[name].setRules(serviceRules('read', name));
    await cluster.clock.advance(3000);
    await expect.poll(connects).toBe(true);
  });

  it.each([
    ['web', 'remove'],
    ['db', 'expire'],
  ] as const)('closes its connections within a second when the token of %s ends: %s', async (name, end) => {
    const { cluster, tokens, connects, open } = await startMesh(ALLOW);
    const socket = await open();
    await tokens[name][end]();
    await cluster.clock.advance(1000);
    expect([await echoes(socket), await connects()]).toEqual([false, false]);
  });

  it('goes on through an outage of its agent or of the servers, even with down_policy = deny', async () => {
    const { cluster, leader, connects, open } = await startMesh(`${ALLOW} acl { down_policy = "deny" token_ttl = "2s" }`);
    const socket = await open();
    await leader.kill();
    await cluster.clock.advance(20_000);
    expect([await echoes(socket), await connects()]).toEqual([true, true]);
  });
});
