import type { Authorizer } from '@lictor/mesh';
import { allowAll } from '@lictor/mesh';
import { createCsr, generatePrivateKey, parseSpiffeId } from '@lictor/pki';
import {
  decode,
  DEFAULT_AUTOPILOT,
  intentionRequest,
  LictorError,
  METHODS,
  type Permission,
  type RpcMethod,
  type RpcRequest,
  sessionCreateRequest,
} from '@lictor/protocol';
import { afterEach, describe, expect, it } from 'vitest';
import { CANARY, CANARY_EXECUTION, CANARY_QUERY, type CanaryIds, populate } from '../../testing/canary-state.ts';
import { registration } from '../../testing/endpoints.ts';
import { createTestServer, type TestServer } from '../../testing/index.ts';

interface Sample<Request> {
  readonly request: Request;
  /** The permissions with which the method does all that the request asks for. */
  readonly needs: readonly Permission[];
  /** A permission that suffices instead of those. */
  readonly or?: Permission;
}

type DataMethod = Exclude<RpcMethod, `ACL.${string}`>;
type Samples = { readonly [M in DataMethod]: Sample<RpcRequest<M>> };

const OPEN = { request: {}, needs: [] };
const INSTANCES = ['node:read', 'service:read'] as const;
const intention = decode(intentionRequest, { SourceName: 'a', DestinationName: 'b', Action: 'allow' });
const key = { Key: CANARY, Value: new Uint8Array(), Flags: 0, Session: '', ModifyIndex: 0 };
const pair = { source: CANARY, destination: CANARY };
const coordinate = { Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1, Adjustment: 0, Height: 0 };

/** One request for every method of the contract. A missing method is a compile error. */
function samplesFor(ids: CanaryIds, csr: string): Samples {
  const session = { id: ids['Session.Get'] };
  const byId = { id: ids['Intention.Get'] };
  const query = { id: ids['PreparedQuery.Get'] };
  return {
    'Catalog.Register': {
      request: registration({ Node: 'new', Service: { Service: 'new' } }),
      needs: ['node:write', 'service:write'],
    },
    'Catalog.Deregister': {
      request: { Node: CANARY, ServiceID: '', CheckID: '', Datacenter: '', Namespace: '', Partition: '' },
      needs: ['node:write'],
    },
    'Catalog.ListDatacenters': OPEN,
    'Catalog.ListNodes': { request: {}, needs: ['node:read'] },
    'Catalog.ListServices': { request: {}, needs: INSTANCES },
    'Catalog.ServiceNodes': { request: { service: CANARY }, needs: INSTANCES },
    'Catalog.NodeServices': { request: { node: CANARY }, needs: INSTANCES },
    'Catalog.GatewayServices': { request: { gateway: CANARY }, needs: ['service:read'] },
    'Catalog.VirtualIp': { request: { service: CANARY }, needs: ['service:read'] },
    'Catalog.AssignManualIps': { request: { service: CANARY, addresses: ['240.0.0.9'] }, needs: ['mesh:write'] },
    'Catalog.AddressOwner': { request: { address: '10.0.0.2' }, needs: INSTANCES },
    'Health.NodeChecks': { request: { node: CANARY }, needs: INSTANCES },
    'Health.ServiceChecks': { request: { service: CANARY }, needs: INSTANCES },
    'Health.ChecksInState': { request: { state: 'any' }, needs: INSTANCES },
    'Health.ServiceNodes': { request: { service: CANARY }, needs: INSTANCES },
    'KVS.Get': { request: { key: CANARY }, needs: ['key:read'] },
    'KVS.List': { request: { prefix: '' }, needs: ['key:read'] },
    'KVS.ListKeys': { request: { prefix: '', separator: '' }, needs: ['key:read'] },
    'KVS.Apply': { request: { operation: 'delete-tree', entry: key }, needs: ['key:write'] },
    'Session.Create': { request: decode(sessionCreateRequest, { Node: CANARY, NodeChecks: [] }), needs: ['session:write'] },
    'Session.Destroy': { request: session, needs: ['session:write'] },
    'Session.Renew': { request: session, needs: ['session:write'] },
    'Session.Get': { request: session, needs: ['session:read'] },
    'Session.List': { request: {}, needs: ['session:read'] },
    'Session.NodeSessions': { request: { node: CANARY }, needs: ['session:read'] },
    'Txn.Apply': { request: { operations: [{ KV: { ...key, Verb: 'set' } }] }, needs: ['key:write'] },
    'Txn.Read': { request: { operations: [{ KV: { ...key, Verb: 'get' } }] }, needs: ['key:read'] },
    'Coordinate.Update': { request: { Node: CANARY, Segment: '', Partition: '', Coord: coordinate }, needs: ['node:write'] },
    'Coordinate.ListNodes': { request: {}, needs: ['node:read'] },
    'Coordinate.Node': { request: { node: CANARY }, needs: ['node:read'] },
    'Coordinate.ListDatacenters': OPEN,
    'Event.Fire': {
      request: { ID: '', Name: CANARY, Payload: null, NodeFilter: '', ServiceFilter: '', TagFilter: '', Version: 1 },
      needs: ['event:write'],
    },
    'ConfigEntry.Apply': { request: { entry: { Kind: 'service-defaults', Name: 'new' } }, needs: ['service:write'] },
    'ConfigEntry.Delete': { request: { kind: 'service-defaults', name: CANARY }, needs: ['service:write'] },
    'ConfigEntry.Get': { request: { kind: 'service-defaults', name: CANARY }, needs: ['service:read'] },
    'ConfigEntry.List': { request: { kind: 'service-defaults' }, needs: ['service:read'] },
    'ConfigEntry.ResolveServiceConfig': { request: { service: CANARY, upstreams: [] }, needs: ['service:read'] },
    'DiscoveryChain.Get': { request: { service: CANARY, compileDatacenter: '' }, needs: ['service:read'] },
    'Intention.Create': { request: intention, needs: ['intention:write'] },
    'Intention.Update': { request: { ...byId, intention }, needs: ['intention:write'] },
    'Intention.Delete': { request: byId, needs: ['intention:write'] },
    'Intention.UpsertExact': { request: { ...pair, intention }, needs: ['intention:write'] },
    'Intention.DeleteExact': { request: pair, needs: ['intention:write'] },
    'Intention.List': { request: {}, needs: ['intention:read'] },
    'Intention.Get': { request: byId, needs: ['intention:read'] },
    'Intention.GetExact': { request: pair, needs: ['intention:read'] },
    'Intention.Match': { request: { by: 'destination', names: [CANARY] }, needs: ['intention:read'] },
    'Intention.Check': { request: pair, needs: ['service:read'] },
    'PreparedQuery.Create': { request: { ...CANARY_QUERY, Name: 'new' }, needs: ['query:write'] },
    'PreparedQuery.Update': { request: { ...CANARY_QUERY, ID: query.id }, needs: ['query:write'] },
    'PreparedQuery.Delete': { request: query, needs: ['query:write'] },
    'PreparedQuery.Get': { request: query, needs: ['query:read'], or: 'acl:write' },
    'PreparedQuery.List': { request: {}, needs: ['query:read'], or: 'acl:write' },
    'PreparedQuery.Explain': { request: CANARY_EXECUTION, needs: ['query:read'], or: 'acl:write' },
    'PreparedQuery.Execute': { request: CANARY_EXECUTION, needs: INSTANCES },
    'PreparedQuery.ExecuteRemote': { request: { query: { ...CANARY_QUERY, ID: 'any' }, limit: 0, connect: false }, needs: INSTANCES },
    'ConnectCA.Roots': OPEN,
    'ConnectCA.ConfigurationGet': { request: {}, needs: ['operator:write'] },
    'ConnectCA.ConfigurationSet': {
      request: { Provider: 'consul', Config: {}, State: {}, ForceWithoutCrossSigning: false },
      needs: ['operator:write'],
    },
    'ConnectCA.Sign': { request: { csr }, needs: ['node:write'] },
    'AutoEncrypt.Sign': { request: { csr, datacenter: 'dc1' }, needs: ['node:write'] },
    'Status.Leader': OPEN,
    'Status.Peers': OPEN,
    'Status.RaftStats': OPEN,
    'Operator.RaftGetConfiguration': { request: {}, needs: ['operator:read'] },
    'Operator.RaftRemovePeer': { request: { id: 'unknown' }, needs: ['operator:write'] },
    'Operator.RaftTransferLeader': { request: { id: 'unknown' }, needs: ['operator:write'] },
    'Operator.AutopilotGetConfiguration': { request: {}, needs: ['operator:read'] },
    'Operator.AutopilotSetConfiguration': { request: { config: DEFAULT_AUTOPILOT }, needs: ['operator:write'] },
    'Operator.AutopilotState': { request: {}, needs: ['operator:read'] },
    'Operator.Usage': { request: {}, needs: ['operator:read'] },
    'Operator.Keyring': { request: { operation: 'install', key: 'AAAA', relays: 0, wan: false }, needs: ['keyring:write'] },
    'Snapshot.Save': { request: {}, needs: ['acl:write'] },
    'Snapshot.Restore': { request: { archive: Buffer.from('not an archive') }, needs: ['acl:write'] },
  };
}

/** A token with the permissions that `has` names. `write` includes `read`, as in Consul's rules. */
function tokenWith(has: (permission: Permission) => boolean): Authorizer {
  const allows: Authorizer['allows'] = (resource, _segment, access) =>
    has(`${resource}:${access}`) || (access !== 'write' && has(`${resource}:write`));
  return { accessorId: 'a', allows, allowsPrefix: allows, allowsAny: (resource, access) => allows(resource, '', access) };
}

const nothing = tokenWith(() => false);

/** Everything but one permission, and what would include it or suffice instead. */
function allBut(missing: Permission, or: Permission | undefined): Authorizer {
  const including = missing.replace(/:read$/, ':write');
  return tokenWith((permission) => permission !== missing && permission !== including && permission !== or);
}

let caller: Authorizer | undefined = allowAll;
const servers: TestServer[] = [];
afterEach(async () => {
  caller = allowAll;
  for (const server of servers.splice(0)) await server.stop();
});

async function start(): Promise<{ readonly server: TestServer; readonly samples: Samples }> {
  const resolve = (): Authorizer => caller ?? fail();
  const server = await createTestServer({ autoEncryptAllowTls: true }, { tokens: { resolve }, fireEvent: () => undefined });
  servers.push(server);
  const id = parseSpiffeId(`spiffe://any.consul/agent/client/dc/dc1/id/${CANARY}`);
  const csr = createCsr({ id, key: await generatePrivateKey() });
  return { server, samples: samplesFor(await populate(server), csr) };
}

function fail(): never {
  throw new LictorError('permission-denied', 'ACL not found');
}

/** What the caller sees: the answer, or that it lacks a permission. Any other error shows that the method let the caller in. */
async function outcome(server: TestServer, method: RpcMethod, request: unknown, as: Authorizer | undefined): Promise<string> {
  caller = as;
  try {
    const reply = await server.port.call(method, request as never);
    if (method === 'Snapshot.Save' || METHODS[method].kind !== 'read') {
      const refusal = /Permission denied/.exec(JSON.stringify(reply.value) ?? '');
      return refusal === null ? 'done' : 'refused';
    }
    return JSON.stringify(reply.value, (_key, each: unknown) => (typeof each === 'bigint' ? String(each) : each));
  } catch (error) {
    return LictorError.from(error).code === 'permission-denied' ? 'refused' : 'done';
  } finally {
    caller = allowAll;
  }
}

const methods = Object.keys(METHODS).filter((name) => !name.startsWith('ACL.')) as DataMethod[];

describe('the rights of RPC methods (CVE-2020-7955, CVE-2021-38698, CVE-2022-3920)', () => {
  it.each(methods.filter((method) => METHODS[method].acl.kind !== 'open'))('%s needs exactly its permissions', async (method) => {
    const { server, samples } = await start();
    const { request, needs, or } = samples[method];
    const isWrite = METHODS[method].kind !== 'read';
    const complete = isWrite ? 'done' : await outcome(server, method, request, allowAll);
    const before = server.store.appliedIndex;
    expect(await outcome(server, method, request, nothing)).not.toBe(complete);
    for (const missing of needs) {
      expect([missing, await outcome(server, method, request, allBut(missing, or))]).not.toEqual([missing, complete]);
    }
    expect(server.store.appliedIndex).toBe(before);
    expect(
      await outcome(
        server,
        method,
        request,
        tokenWith((permission) => needs.includes(permission)),
      ),
    ).toBe(complete);
  });

  it.each(methods.filter((method) => METHODS[method].acl.kind === 'open'))('%s answers every caller', async (method) => {
    const { server } = await start();
    const complete = await outcome(server, method, {}, allowAll);
    expect(complete).not.toBe('refused');
    for (const token of [nothing, undefined]) expect(await outcome(server, method, {}, token)).toBe(complete);
  });

  it('are those that the table of methods declares', async () => {
    const { samples } = await start();
    for (const method of methods) {
      const { request, needs } = samples[method];
      const { acl } = METHODS[method];
      if (acl.kind === 'filtered') expect([method, ...needs]).toEqual([method, ...acl.permissions]);
      if (acl.kind !== 'required') continue;
      const { resource, access } = acl.accessFor(request as never);
      expect([method, ...needs]).toEqual([method, `${resource}:${access}`]);
    }
  });
});

describe('a request in a wrong form', () => {
  it.each(methods)('is refused by %s before any rule or endpoint reads it', async (method) => {
    const { server, samples } = await start();
    const { request } = samples[method];
    const wrong: unknown[] = [undefined, null, 7, 'x', []];
    for (const field of Object.keys(request)) wrong.push({ ...request, [field]: Symbol.for('of no type') });
    caller = undefined;
    for (const each of wrong) {
      await expect(server.direct.call(method, each as never)).rejects.toMatchObject({
        code: 'invalid-argument',
        message: `malformed request: ${method}`,
      });
    }
  });
});
