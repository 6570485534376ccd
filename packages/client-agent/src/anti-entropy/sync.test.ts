import { FakeServerRpc } from '@lictor/api/internal/testing';
import { seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { normaliseService } from '@lictor/mesh/internal';
import { LictorError, NO_TOKEN } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { LocalState } from '../local/index.ts';
import { createMaintenanceRow } from '../local/rows.ts';
import { FakeCatalog, serviceOf } from '../local/testing/harness.ts';
import { compareWithCatalog } from './compare.ts';
import { syncChanges, type SyncDeps } from './sync.ts';

const NEVER = new AbortController().signal;

function setUp() {
  const options = { clock: new FakeClock(), random: seededRandom(1), checkUpdateIntervalMs: () => 0, discardCheckOutput: () => false };
  const state = new LocalState(options);
  const catalog = new FakeCatalog();
  const info = { id: 'i', name: 'n', address: '127.0.0.1', datacenter: 'dc1', taggedAddresses: {}, meta: {} };
  const deps: SyncDeps = {
    state,
    server: new FakeServerRpc(catalog.handlers),
    logger: silentLogger,
    metrics: silentMetrics,
    node: () => info,
    agentToken: () => NO_TOKEN,
    defaultToken: () => NO_TOKEN,
  };
  for (const name of ['a', 'b']) state.putService(normaliseService(serviceOf({ name, port: 1 })).service, NO_TOKEN, 'api');
  return { state, catalog, deps };
}

const marked = (state: LocalState): string[] => [...state.services].filter(([, record]) => !record.isInSync).map(([id]) => id);

describe('writing differences to the catalog', () => {
  it('marks rows as in sync, and resets the mark when the write fails', async () => {
    const { state, catalog, deps } = setUp();
    state.isNodeInSync = true;
    catalog.failure = new LictorError('unavailable', 'away');
    await expect(syncChanges(deps, NEVER)).rejects.toThrow('away');
    expect(marked(state)).toEqual(['a', 'b']);
    catalog.failure = undefined;
    await syncChanges(deps, NEVER);
    expect(marked(state)).toEqual([]);
  });

  it('does not remove a stored row without an ID, which would remove the node', () => {
    const { state, deps } = setUp();
    const { service } = normaliseService(serviceOf({ name: 'old', port: 1 }));
    compareWithCatalog(state, deps.node(), { node: null, services: { '': { ...service, ID: '' }, old: service }, checks: [] });
    expect(marked(state)).toEqual(['a', 'b', 'old']);
  });

  it('notices a change during the write of its row', async () => {
    const { state, deps } = setUp();
    state.isNodeInSync = true;
    const running = syncChanges(deps, NEVER);
    state.putService(normaliseService(serviceOf({ name: 'a', port: 2 })).service, NO_TOKEN, 'api');
    await running;
    expect(marked(state)).toEqual(['a']);
  });

  it('keeps the checks of a service that is deregistered during a sync, because it would be healthy without them', async () => {
    const { state, catalog, deps } = setUp();
    const check = createMaintenanceRow('n', state.liveServices.get('b'), '');
    state.putCheck({ check, token: NO_TOKEN, source: 'api' });
    await syncChanges(deps, NEVER);
    state.removeService('a');
    const running = syncChanges(deps, NEVER);
    state.removeCheck(check.CheckID);
    state.removeService('b');
    await running;
    expect([...catalog.services.keys(), ...catalog.checks.keys()]).toEqual(['b', check.CheckID]);
    await syncChanges(deps, NEVER);
    expect([catalog.services.size, catalog.checks.size, state.checks.size]).toEqual([0, 0, 0]);
  });

  it('keeps the checks of a service whose removal is refused', async () => {
    const { state, catalog, deps } = setUp();
    const check = createMaintenanceRow('n', state.liveServices.get('b'), '');
    state.putCheck({ check, token: NO_TOKEN, source: 'api' });
    await syncChanges(deps, NEVER);
    const refusals = [new LictorError('rate-limited', 'RPC rate limit exceeded')];
    catalog.refusalOf = () => refusals.pop();
    state.removeCheck(check.CheckID);
    state.removeService('b');
    await syncChanges(deps, NEVER);
    expect([...catalog.services.keys(), ...catalog.checks.keys()]).toEqual(['a', 'b', check.CheckID]);
  });

  it('does not remove an ID that the catalog takes for that of another local service', async () => {
    const { state, catalog, deps } = setUp();
    const server = new FakeServerRpc(catalog.handlers);
    for (const name of ['İzmir', 'izmir']) state.putService(normaliseService(serviceOf({ name })).service, NO_TOKEN, 'api');
    state.removeService('İzmir');
    await syncChanges({ ...deps, server }, NEVER);
    expect(new Set(server.calls.map(({ method }) => method))).toEqual(new Set(['Catalog.Register']));
  });

  it('continues with other rows when one is refused', async () => {
    const { state, catalog, deps } = setUp();
    const register = catalog.handlers['Catalog.Register'];
    const server = new FakeServerRpc({
      ...catalog.handlers,
      'Catalog.Register': (request, options) => {
        if (request.Service?.ID === 'a') throw new LictorError('invalid-argument', 'no');
        if (register === undefined) throw new Error('no handler');
        return register(request, options);
      },
    });
    await syncChanges({ ...deps, server }, NEVER);
    expect(state.services.get('a')?.refusal?.error.message).toBe('no');
    expect([...catalog.services.keys()]).toEqual(['b']);
  });
});
