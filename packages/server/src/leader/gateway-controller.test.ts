import { setImmediate as nextTurn } from 'node:timers/promises';
import { runToEnd, silentLogger } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { parseConfigEntry, reconcileGateways } from '@lictor/mesh/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { CONFIG_ENTRY_APPLY, GATEWAY_STATUS } from '../fsm/commands/config-entry.ts';
import { FEATURE_LEVEL_RAISE } from '../fsm/commands/system.ts';
import { edgeEntriesOf } from '../queries/edge-gateways.ts';
import { createEndpointHarness } from '../testing/endpoints.ts';
import { createTestServer } from '../testing/server.ts';
import { GatewayController } from './gateway-controller.ts';

const GATEWAY = { Kind: 'api-gateway', Name: 'edge', Listeners: [{ Name: 'main', Port: 80, Protocol: 'tcp' }] };
const ROUTE = { Kind: 'tcp-route', Name: 'db', Parents: [{ Name: 'edge' }], Services: [{ Name: 'db' }] };
const BOUND = { Kind: 'bound-api-gateway', Name: 'edge' };

async function start(featureLevel = 3) {
  const server = await createTestServer({ featureLevel, connectEnabled: false });
  onTestFinished(() => server.stop());
  const read = async ({ Kind: kind, Name: name }: typeof BOUND) => {
    await server.clock.advance(1);
    return (await server.port.call('ConfigEntry.Get', { kind, name })).value;
  };
  const conditions = async (entry: typeof BOUND) => {
    const status = (await read(entry))?.Status as { Conditions: { Reason: string }[] | null };
    return status.Conditions ?? [];
  };
  return {
    server,
    read,
    conditions,
    reasons: (entry: typeof BOUND) => expect.poll(async () => (await conditions(entry)).map(({ Reason }) => Reason).join(' ')),
    write: (...entries: Record<string, unknown>[]) => Promise.all(entries.map((entry) => server.port.call('ConfigEntry.Apply', { entry }))),
    propose: (type: string, body: object) => server.consensus.propose({ type, version: 1, timeMs: 0, body }),
  };
}

describe('the controller of API gateways', () => {
  it('follows gateways, certificates and protocols, and keeps the time of a condition that stays', async () => {
    const { server, write, read, reasons, conditions } = await start();
    await write(ROUTE);
    await reasons(ROUTE).toBe('Accepted GatewayNotFound');
    const [accepted] = await conditions(ROUTE);
    const certificate = { Kind: 'file-system-certificate', Name: 'site' };
    await write({ ...GATEWAY, Listeners: [{ ...GATEWAY.Listeners[0], TLS: { Certificates: [certificate] } }] });
    await reasons(GATEWAY).toBe('InvalidCertificates NoConflict InvalidCertificateRef');
    await reasons(ROUTE).toBe('Accepted FailedToBind');
    await write(certificate);
    await reasons(ROUTE).toBe('Accepted Bound');
    expect((await conditions(ROUTE))[0]).toEqual(accepted);
    const Routes = [{ Kind: 'tcp-route', Name: 'db' }];
    expect(await read(BOUND)).toMatchObject({ Listeners: [{ Routes, Certificates: [certificate] }], Services: { db: Routes } });
    await write({ Kind: 'service-defaults', Name: 'db', Protocol: 'http' });
    await reasons(ROUTE).toBe('InvalidDiscoveryChain FailedToBind');
    await server.port.call('ConfigEntry.Delete', { kind: 'api-gateway', name: 'edge' });
    await expect.poll(() => read(BOUND)).toBeNull();
  });

  it('comes to rest after many routes, also when they are written again', async () => {
    const { server, write, reasons, read } = await start();
    const names = ['__proto__', '7', ...Array.from({ length: 300 }, (_, at) => `a${at}`)];
    const entries = [GATEWAY, ROUTE, ...names.map((Name) => ({ ...ROUTE, Name, Services: [{ Name }] }))];
    await write(...entries);
    await reasons(GATEWAY).toBe('Accepted RouteConflict ResolvedRefs');
    await reasons(ROUTE).toBe('Accepted Bound');
    const { appliedIndex } = server.store;
    await write(...entries);
    await server.clock.advance(6000);
    expect(await read(BOUND)).toMatchObject({ Listeners: [{ Routes: { length: 303 } }] });
    expect(server.store.appliedIndex).toBe(appliedIndex);
  });

  it('lets the event loop turn during a long pass, and notices what is written meanwhile', async () => {
    const harness = createEndpointHarness();
    const { store } = harness;
    harness.apply(FEATURE_LEVEL_RAISE, { level: 3 });
    const put = (entry: Record<string, unknown>) => harness.apply(CONFIG_ENTRY_APPLY, { entry: parseConfigEntry(entry) });
    put(ROUTE);
    harness.apply(GATEWAY_STATUS, { writes: runToEnd(reconcileGateways(edgeEntriesOf(store.reader()), 0)) });
    // Each step seems to take a second.
    let nowMs = 0;
    const clock = { now: () => 0, monotonic: () => (nowMs += 1_000), setTimer: systemClock.setTimer.bind(systemClock) };
    const controller = new GatewayController({
      store,
      clock,
      logger: silentLogger,
      propose: async (type, body) => harness.apply(type, body),
    });
    onTestFinished(() => controller.stop());
    controller.start();
    await nextTurn();
    expect(store.notifier.size).toBe(0);
    put(GATEWAY);
    await expect.poll(() => edgeEntriesOf(store.reader()).list('bound-api-gateway')).toMatchObject([BOUND]);
  });

  it('neither overwrites nor revives an entry that has changed since it was read', async () => {
    const { server, write, read, reasons, propose } = await start();
    await write(ROUTE);
    await reasons(ROUTE).toBe('Accepted GatewayNotFound');
    const stale = { writes: [{ entry: await read(ROUTE), isRemoval: false }] };
    await write({ ...ROUTE, Meta: { new: 'yes' } });
    await propose(GATEWAY_STATUS, stale);
    expect(await read(ROUTE)).toMatchObject({ Meta: { new: 'yes' } });
    await server.port.call('ConfigEntry.Delete', { kind: 'tcp-route', name: 'db' });
    await propose(GATEWAY_STATUS, stale);
    expect(await read(ROUTE)).toBeNull();
  });

  it('writes nothing before all servers know its command, while proxies already get their listeners', async () => {
    const { server, write, read, reasons, propose } = await start(2);
    await write(GATEWAY, ROUTE);
    await server.clock.advance(6000);
    expect(await read(BOUND)).toBeNull();
    const { value } = await server.port.call('ConfigEntry.ResolveEdgeGateway', { kind: 'api-gateway', name: 'edge' });
    expect(value.Listeners).toMatchObject([{ Port: 80, Service: 'db' }]);
    await propose(FEATURE_LEVEL_RAISE, { level: 3 });
    await reasons(ROUTE).toBe('Accepted Bound');
  });
});
