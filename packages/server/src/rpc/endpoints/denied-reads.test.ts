import { messageOf } from '@lictor/base';
import {
  type IdempotentMethod,
  METHODS,
  NO_TOKEN,
  type ReadMethod as ReadLikeMethod,
  type RpcRequest,
  type Secret,
} from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { CANARY, CANARY_EXECUTION } from '../../testing/canary-state.ts';
import { createGuardedServer, type GuardedIds, type GuardedServer, MANAGER, UNKNOWN_TOKEN } from '../../testing/guarded-server.ts';
import { samplesFor } from '../../testing/rpc-samples.ts';

type ReadMethod = Exclude<ReadLikeMethod, IdempotentMethod>;
type Rows = { readonly [M in ReadMethod]?: readonly RpcRequest<M>[] };

/** The requests of the methods for which the one in `samplesFor` is not enough. */
function rows(filter: string, nodeFilter: string): Rows {
  const by = { filter };
  return {
    'ACL.TokenRead': [{ id: '', isExpanded: true }],
    'ACL.PolicyRead': [{ id: '', name: '' }],
    'ACL.RoleRead': [{ id: '', name: '' }],
    'ACL.ReplicaList': [{ hasTokens: true, knownIndex: 0 }],
    'ACL.ReplicaRead': [{ kind: 'token', ids: [] }],
    'ACL.BindingRuleRead': [{ id: '' }],
    'ACL.BindingRuleList': [{ authMethod: '' }, { authMethod: CANARY }],
    'ACL.Explain': [{ id: '', resource: 'operator', segment: '' }],
    'Catalog.ListNodes': [{}, { peer: CANARY }, { filter: nodeFilter }, { nodeMeta: { canary: CANARY } }, { near: CANARY }],
    'Catalog.ListServices': [{}, { peer: CANARY }, { nodeMeta: { canary: CANARY } }],
    'Catalog.ServiceNodes': [
      { service: CANARY },
      { service: CANARY, connect: true },
      { service: CANARY, ...by },
      { service: CANARY, tags: [CANARY] },
    ],
    'Catalog.NodeServices': [{ node: CANARY }, { node: CANARY, ...by }],
    'Catalog.AddressOwner': [{ address: '10.0.0.1' }],
    'Internal.NodeDump': [
      { filter: nodeFilter, peer: '' },
      { filter: '', peer: CANARY },
    ],
    'Internal.NodeInfo': ['', CANARY].map((peer) => ({ node: CANARY, peer })),
    'Internal.ServiceSummaries': [
      { filter: `Node.${nodeFilter}`, peer: '' },
      { filter: '', peer: CANARY },
    ],
    'Health.NodeChecks': [{ node: CANARY }, { node: CANARY, filter: `Name == ${CANARY}` }],
    'Health.ChecksInState': [{ state: 'any' }, { state: 'any', filter: `Name == ${CANARY}` }],
    'Health.ServiceNodes': [
      { service: CANARY, peer: CANARY },
      { service: CANARY },
      { service: CANARY, filter: `Service.Meta.secret == ${CANARY}` },
      { service: CANARY, connect: true, mergeCentralConfig: true },
    ],
    'KVS.List': [{ prefix: '' }, { prefix: CANARY }],
    'KVS.ListKeys': [
      { prefix: '', separator: '' },
      { prefix: 'can', separator: '/' },
    ],
    'Session.Get': [{ id: '00000000-0000-0000-0000-000000000000' }],
    'Txn.Read': [
      {
        operations: [
          { KV: { Verb: 'get', Key: CANARY, Value: new Uint8Array(), Flags: 0, Session: '', ModifyIndex: 0 } },
          { KV: { Verb: 'get-tree', Key: 'can', Value: new Uint8Array(), Flags: 0, Session: '', ModifyIndex: 0 } },
        ],
      },
    ],
    'ConfigEntry.List': [{ kind: '' }, { kind: 'service-defaults' }, { kind: 'service-defaults', filter: `Name == ${CANARY}` }],
    'ConfigEntry.ResolveServiceConfig': [{ service: CANARY, upstreams: [CANARY] }],
    'ConfigEntry.ResolveEdgeGateway': [
      { kind: 'api-gateway', name: CANARY },
      { kind: 'ingress-gateway', name: CANARY },
    ],
    'Intention.List': [{}, { filter: `SourceName == ${CANARY}` }],
    'Intention.Get': [{ id: '00000000-0000-0000-0000-000000000000' }],
    'Intention.GetExact': [{ source: CANARY, destination: CANARY }],
    'Intention.Match': [
      { by: 'destination', names: [CANARY] },
      { by: 'source', names: [CANARY] },
    ],
    'Intention.Check': [{ source: CANARY, destination: CANARY }],
    'PreparedQuery.Get': [{ id: '00000000-0000-0000-0000-000000000000' }],
    'PreparedQuery.Execute': [CANARY_EXECUTION, { ...CANARY_EXECUTION, connect: true, near: CANARY }],
    'Traffic.List': [{}, { service: CANARY }],
    'Tap.Read': [{ destination: CANARY, filter: {}, after: 0 }],
    'Tap.Orders': [{ destination: CANARY }],
  };
}
const READS = (Object.keys(METHODS) as ReadMethod[]).filter((method) => METHODS[method].kind === 'read');
const MATCHING = rows(`ServiceMeta.secret == ${CANARY} or Meta.secret == ${CANARY}`, `Meta.canary == ${CANARY}`);

async function start(): Promise<GuardedServer> {
  const server = await createGuardedServer();
  onTestFinished(() => server.stop());
  return server;
}

function withId<M extends ReadMethod>(method: M, request: RpcRequest<M>, ids: GuardedIds): RpcRequest<M> {
  if (method === 'ACL.ReplicaRead') return { ...request, ids: [ids['ACL.TokenRead']] };
  const id = ({ ...ids, 'ACL.Explain': ids['ACL.TokenRead'] } as Partial<Record<ReadMethod, string>>)[method];
  return id === undefined ? request : { ...request, id };
}

/** The callers without any permission: no token, an unknown one, and one without rules. */
async function callersOf(server: GuardedServer) {
  return { anonymous: NO_TOKEN, unknown: UNKNOWN_TOKEN, powerless: await server.tokenWith('') };
}

/** The answer as the caller sees it. As in Consul, executing a query reveals its service name to callers that know the query’s name. */
async function outcome<M extends ReadMethod>(server: GuardedServer, method: M, request: RpcRequest<M>, token: Secret): Promise<string> {
  try {
    const { value } = await server.port.call(method, request as never, { token });
    return method.startsWith('Snapshot.')
      ? 'an archive'
      : JSON.stringify(value, (_key, each: unknown) => (typeof each === 'bigint' ? String(each) : each)).replace(
          /^\{"Service":"canary","Nodes"/,
          '{"Nodes"',
        );
  } catch (error) {
    return messageOf(error);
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
  it.each(READS)('through %s reveals nothing about existing data, whatever the filter', async (method) => {
    const full = await start();
    const empty = await start();
    // Both servers have the same seed, so their first tokens have the same AccessorID.
    const [atFull, atEmpty] = [await callersOf(full), await callersOf(empty)];
    const ids = await full.populate();
    await empty.clock.advance(full.clock.now() - empty.clock.now());
    let seenByAll = false;
    const sample = samplesFor(ids, '')[method];
    for (const row of MATCHING[method] ?? [sample.request]) {
      const request = withId(method, row, ids);
      seenByAll ||= (await outcome(full, method, request, MANAGER)).includes(CANARY);
      if (PUBLIC.has(method)) continue;
      for (const caller of ['anonymous', 'unknown', 'powerless'] as const) {
        const answer = await outcome(full, method, request, atFull[caller]);
        expect(answer).not.toBe('an archive');
        // The error may contain the name of the object, because the caller sent it.
        expect(answer.replace(/on "canary"(?=$|\. The anonymous)/, '')).not.toMatch(/canary(?!\\?")|"canary"/);
        if (!TELLING.has(method)) expect(answer).toBe(await outcome(empty, method, request, atEmpty[caller]));
      }
    }
    // Without any visible result, the metadata must not show that results were removed.
    expect([method, seenByAll]).toEqual([method, sample.isNameless !== true]);
  });

  it('applies filters only to visible results, so a filter cannot reveal hidden data (Consul 1.20.2 note on filters)', async () => {
    const server = await start();
    const samples = samplesFor(await server.populate(), '');
    const token = await server.tokenWith('');
    const differing = rows(`ServiceMeta.secret == other or Meta.secret == other`, 'Meta.canary == other');
    for (const method of READS) {
      const sample = [samples[method].request];
      for (const [position, request] of (MATCHING[method] ?? sample).entries()) {
        const other = (differing[method] ?? sample)[position];
        if (other !== undefined) expect(await outcome(server, method, request, token)).toBe(await outcome(server, method, other, token));
      }
    }
  });
});
