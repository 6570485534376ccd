import type { Authorizer } from '@lictor/mesh';
import type { IdempotentMethod, ReadMethod as ReadLikeMethod, RpcRequest } from '@lictor/protocol';
import { allowAll } from '@lictor/mesh';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CANARY, CANARY_EXECUTION, CANARY_QUERY, type CanaryIds, populate } from '../../testing/canary-state.ts';
import { createTestServer, type TestServer } from '../../testing/index.ts';

const denyAll: Authorizer = { accessorId: 'nobody', allows: () => false, allowsPrefix: () => false, allowsAny: () => false };

type ReadMethod = Exclude<ReadLikeMethod, IdempotentMethod | `ACL.${string}`>;
type Rows = { readonly [M in ReadMethod]: readonly RpcRequest<M>[] };

/** Every read method of the contract. A missing method is a compile error. */
function rows(filter: string, nodeFilter: string): Rows {
  const by = { filter };
  return {
    'Catalog.ListDatacenters': [{}],
    'Catalog.ListNodes': [{}, { filter: nodeFilter }, { nodeMeta: { canary: CANARY } }, { near: CANARY }],
    'Catalog.ListServices': [{}, { nodeMeta: { canary: CANARY } }],
    'Catalog.ServiceNodes': [
      { service: CANARY },
      { service: CANARY, connect: true },
      { service: CANARY, ...by },
      { service: CANARY, tags: [CANARY] },
    ],
    'Catalog.NodeServices': [{ node: CANARY }, { node: CANARY, ...by }],
    'Catalog.GatewayServices': [{ gateway: CANARY }],
    'Catalog.VirtualIp': [{ service: CANARY }],
    'Catalog.AddressOwner': [{ address: '10.0.0.1' }],
    'Health.NodeChecks': [{ node: CANARY }, { node: CANARY, filter: `Name == ${CANARY}` }],
    'Health.ServiceChecks': [{ service: CANARY }],
    'Health.ChecksInState': [{ state: 'any' }, { state: 'any', filter: `Name == ${CANARY}` }],
    'Health.ServiceNodes': [
      { service: CANARY },
      { service: CANARY, filter: `Service.Meta.secret == ${CANARY}` },
      { service: CANARY, connect: true, mergeCentralConfig: true },
    ],
    'KVS.Get': [{ key: CANARY }],
    'KVS.List': [{ prefix: '' }, { prefix: CANARY }],
    'KVS.ListKeys': [
      { prefix: '', separator: '' },
      { prefix: 'can', separator: '/' },
    ],
    'Session.Get': [{ id: '00000000-0000-0000-0000-000000000000' }],
    'Session.List': [{}],
    'Session.NodeSessions': [{ node: CANARY }],
    'Txn.Read': [
      {
        operations: [
          { KV: { Verb: 'get', Key: CANARY, Value: new Uint8Array(), Flags: 0, Session: '', ModifyIndex: 0 } },
          { KV: { Verb: 'get-tree', Key: 'can', Value: new Uint8Array(), Flags: 0, Session: '', ModifyIndex: 0 } },
        ],
      },
    ],
    'Coordinate.ListNodes': [{}],
    'Coordinate.Node': [{ node: CANARY }],
    'Coordinate.ListDatacenters': [{}],
    'ConfigEntry.Get': [{ kind: 'service-defaults', name: CANARY }],
    'ConfigEntry.List': [{ kind: '' }, { kind: 'service-defaults' }, { kind: 'service-defaults', filter: `Name == ${CANARY}` }],
    'ConfigEntry.ResolveServiceConfig': [{ service: CANARY, upstreams: [CANARY] }],
    'DiscoveryChain.Get': [{ service: CANARY, compileDatacenter: '' }],
    'Intention.List': [{}, { filter: `SourceName == ${CANARY}` }],
    'Intention.Get': [{ id: '00000000-0000-0000-0000-000000000000' }],
    'Intention.GetExact': [{ source: CANARY, destination: CANARY }],
    'Intention.Match': [
      { by: 'destination', names: [CANARY] },
      { by: 'source', names: [CANARY] },
    ],
    'Intention.Check': [{ source: CANARY, destination: CANARY }],
    'PreparedQuery.Get': [{ id: '00000000-0000-0000-0000-000000000000' }],
    'PreparedQuery.List': [{}],
    'PreparedQuery.Explain': [CANARY_EXECUTION],
    'PreparedQuery.Execute': [CANARY_EXECUTION, { ...CANARY_EXECUTION, connect: true, near: CANARY }],
    'PreparedQuery.ExecuteRemote': [{ query: { ...CANARY_QUERY, ID: 'any' }, limit: 0, connect: false }],
    'ConnectCA.Roots': [{}],
    'ConnectCA.ConfigurationGet': [{}],
    'Status.Leader': [{}],
    'Status.Peers': [{}],
    'Status.RaftStats': [{}],
    'Operator.AutopilotGetConfiguration': [{}],
    'Operator.AutopilotState': [{}],
    'Operator.RaftGetConfiguration': [{}],
    'Operator.Usage': [{}],
    'Snapshot.Save': [{}],
  };
}
const MATCHING = rows(`ServiceMeta.secret == ${CANARY} or Meta.secret == ${CANARY}`, `Meta.canary == ${CANARY}`);

let current: Authorizer = allowAll;
let servers: TestServer[] = [];
beforeEach(() => {
  current = allowAll;
});
afterEach(async () => {
  for (const server of servers) await server.stop();
  servers = [];
});

async function start(): Promise<TestServer> {
  const server = await createTestServer({}, { resolveToken: () => current });
  servers.push(server);
  return server;
}

function withId<M extends ReadMethod>(method: M, request: RpcRequest<M>, ids: CanaryIds): RpcRequest<M> {
  return Object.hasOwn(ids, method) ? { ...request, id: ids[method as keyof CanaryIds] } : request;
}

/** The answer as the caller sees it. As in Consul, executing a query reveals its service name to callers that know the query’s name. */
async function outcome<M extends ReadMethod>(server: TestServer, method: M, request: RpcRequest<M>): Promise<string> {
  try {
    const { value } = await server.port.call(method, request as never);
    return method === 'Snapshot.Save'
      ? 'an archive'
      : JSON.stringify(value, (_key, each: unknown) => (typeof each === 'bigint' ? String(each) : each)).replace(
          /^\{"Service":"canary","Nodes"/,
          '{"Nodes"',
        );
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** Methods whose answers are public according to Consul's documentation, or contain only data about the servers. */
const PUBLIC: ReadonlySet<ReadMethod> = new Set<ReadMethod>([
  'ConnectCA.Roots',
  'Status.Leader',
  'Status.Peers',
  'Status.RaftStats',
  'Catalog.ListDatacenters',
]);

/** Methods whose answers contain no names. */
const NAMELESS: ReadonlySet<ReadMethod> = new Set<ReadMethod>([
  ...PUBLIC,
  'Catalog.VirtualIp',
  'ConnectCA.ConfigurationGet',
  'Coordinate.ListDatacenters',
  'Intention.Check',
  'Operator.AutopilotGetConfiguration',
  'Operator.AutopilotState',
  'Operator.RaftGetConfiguration',
  'Operator.Usage',
  'Snapshot.Save',
]);

/** Methods that answer differently for existing and missing names, as in Consul: the existence of a name is not secret there. */
const TELLING: ReadonlySet<ReadMethod> = new Set<ReadMethod>([
  'Intention.Get',
  'Intention.GetExact',
  'PreparedQuery.Get',
  'PreparedQuery.Execute',
  'PreparedQuery.Explain',
  'Txn.Read',
]);

describe('a read without permission (CVE-2020-7955, CVE-2022-3920, etcd CVE-2026-44283, CVE-2026-73499, CVE-2023-32082)', () => {
  it.each(Object.keys(MATCHING) as ReadMethod[])('through %s reveals nothing about existing data, whatever the filter', async (method) => {
    const full = await start();
    const ids = await populate(full);
    const empty = await start();
    let seenByAll = false;
    for (const row of MATCHING[method]) {
      const request = withId(method, row, ids);
      current = allowAll;
      seenByAll ||= (await outcome(full, method, request)).includes(CANARY);
      current = denyAll;
      const answer = await outcome(full, method, request);
      if (PUBLIC.has(method)) continue;
      expect(answer).not.toBe('an archive');
      // The error may contain the name of the object, because the caller sent it.
      expect(answer.replace(/on "canary"$/, '')).not.toMatch(/canary(?!\\?")|"canary"/);
      if (!TELLING.has(method)) expect(answer).toBe(await outcome(empty, method, request));
    }
    // Without any visible result, the metadata must not show that results were removed.
    expect([method, seenByAll]).toEqual([method, !NAMELESS.has(method)]);
  });

  it('applies filters only to visible results, so a filter cannot reveal hidden data (Consul 1.20.2 note on filters)', async () => {
    const server = await start();
    await populate(server);
    current = denyAll;
    const differing = rows(`ServiceMeta.secret == other or Meta.secret == other`, 'Meta.canary == other');
    for (const method of Object.keys(MATCHING) as ReadMethod[]) {
      for (const [position, request] of MATCHING[method].entries()) {
        const other = differing[method][position];
        if (other !== undefined) expect(await outcome(server, method, request)).toBe(await outcome(server, method, other));
      }
    }
  });
});
