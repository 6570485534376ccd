import { type CallOptions, LictorError } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startTestApi } from '../../../testing/http.ts';
import { readReply } from '../../../testing/server-rpc.ts';

/** Datacenters without gateways. Each has an index or an error. Blocking calls wait for `change` or their abort. */
async function start(states: Record<string, number | LictorError>) {
  const api = await startTestApi();
  onTestFinished(() => api.close());
  const blocked = new Map<string, () => void>();
  const answer = async (_request: object, { datacenter = '', query, signal }: CallOptions) => {
    if (query?.minIndex) {
      await new Promise<void>((resolve) => {
        blocked.set(datacenter, resolve);
        signal?.addEventListener('abort', () => resolve());
      });
      blocked.delete(datacenter);
    }
    const state = states[datacenter] ?? 0;
    if (state instanceof LictorError) throw state;
    return readReply([], { index: state });
  };
  api.server.handlers = {
    'Catalog.ListDatacenters': () => readReply(Object.keys(states)),
    'FederationState.Get': answer,
    'FederationState.MeshGateways': answer,
  };
  const change = (datacenter: string, state: number | LictorError): void => {
    states[datacenter] = state;
    blocked.get(datacenter)?.();
  };
  return { blocked, change, get: (path: string) => api.request(`/v1/internal/${path}`) };
}

describe('federation states', () => {
  it("have Consul's fields, and leave out datacenters that fail or refuse the token", async () => {
    const { get } = await start({
      dc3: 5,
      dc1: 10,
      down: new LictorError('no-path-to-datacenter', 'No path to datacenter'),
      strict: new LictorError('permission-denied', 'ACL not found'),
    });
    const response = await get('federation-states');
    const stateOf = (Datacenter: string, index: number) => ({
      Datacenter,
      UpdatedAt: expect.any(String),
      PrimaryModifyIndex: index,
      CreateIndex: 1,
      ModifyIndex: index,
    });
    expect(await response.json()).toEqual([stateOf('dc1', 10), stateOf('dc3', 5)]);
    expect(Object.fromEntries(response.headers)).toMatchObject({ 'x-consul-index': '15', 'x-consul-results-filtered-by-acls': 'true' });
    expect(await (await get('federation-states/mesh-gateways')).json()).toEqual({});
    expect(await (await get('federation-state/dc3')).json()).toMatchObject({ State: stateOf('dc3', 5), KnownLeader: true });
    const statuses = await Promise.all(
      ['federation-state/down', 'federation-state/', 'federation-states?dc=strict'].map(async (path) => (await get(path)).status),
    );
    expect(statuses).toEqual([404, 400, 403]);
  });

  it.each([
    [6, '16'],
    [new LictorError('unavailable', 'connection refused'), '10'],
  ])('block in all datacenters until one has %s, and then in none', async (state, index) => {
    const { get, blocked, change } = await start({ dc1: 10, dc2: 5 });
    const answer = get('federation-states?index=15');
    await expect.poll(() => blocked.size).toBe(2);
    change('dc2', state);
    expect((await answer).headers.get('x-consul-index')).toBe(index);
    expect(blocked.size).toBe(0);
  });
});
