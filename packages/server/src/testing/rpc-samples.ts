import {
  aclPolicy,
  aclRole,
  aclTokenRequest,
  decode,
  DEFAULT_AUTOPILOT,
  intentionRequest,
  type Permission,
  type RpcMethod,
  type RpcRequest,
  sessionCreateRequest,
} from '@lictor/protocol/internal';
import { CANARY, CANARY_EXECUTION, CANARY_QUERY } from './canary-state.ts';
import { registration } from './endpoints.ts';
import { CANARY_BINDING, CANARY_METHOD, CANARY_TRAFFIC, type GuardedIds } from './guarded-server.ts';

interface Sample<Request> {
  readonly request: Request;
  /** The permissions with which the method does all that the request asks for. */
  readonly needs: readonly Permission[];
  /** A permission that suffices instead of those. */
  readonly or?: Permission;
  /** Whether the answer of a read does not name the canary, even for a caller with all permissions. */
  readonly isNameless?: boolean;
}

export type Samples = { readonly [M in RpcMethod]: Sample<RpcRequest<M>> };

const OPEN = { request: {}, needs: [], isNameless: true };
const INSTANCES = ['node:read', 'service:read'] as const;
const intention = decode(intentionRequest, { SourceName: 'a', DestinationName: 'b', Action: 'allow' });
const key = { Key: CANARY, Value: new Uint8Array(), Flags: 0, Session: '', ModifyIndex: 0 };
const peering = { PeerName: CANARY, Partition: '', Meta: {} };
const pair = { source: CANARY, destination: CANARY };
const coordinate = { Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1, Adjustment: 0, Height: 0 };

/** One request for every method of the contract. A missing method is a compile error. */
export function samplesFor(ids: GuardedIds, csr: string): Samples {
  const session = { id: ids['Session.Get'] };
  const byId = { id: ids['Intention.Get'] };
  const query = { id: ids['PreparedQuery.Get'] };
  return {
    ...aclSamples(ids),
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
    'Catalog.VirtualIp': { request: { service: CANARY }, needs: ['service:read'], isNameless: true },
    'Catalog.AssignManualIps': { request: { service: CANARY, addresses: ['240.0.0.9'] }, needs: ['mesh:write'] },
    'Catalog.StrictServices': { request: {}, needs: ['service:read'] },
    'Catalog.AddressOwner': { request: { address: '10.0.0.2' }, needs: INSTANCES },
    'Health.NodeChecks': { request: { node: CANARY }, needs: INSTANCES },
    'Health.ServiceChecks': { request: { service: CANARY }, needs: INSTANCES },
    'Health.ChecksInState': { request: { state: 'any' }, needs: INSTANCES },
    'Health.ServiceNodes': { request: { service: CANARY }, needs: INSTANCES },
    'Internal.NodeDump': { request: { filter: '', peer: '' }, needs: INSTANCES },
    'Doctor.StoppedProxies': { request: {}, needs: INSTANCES, isNameless: true },
    'Doctor.DeniedUpstreams': { request: {}, needs: ['service:read', 'intention:read'], isNameless: true },
    'Doctor.InvalidRows': { request: {}, needs: ['node:read', 'service:read', 'intention:read', 'mesh:read'], isNameless: true },
    'Doctor.UnusedEntries': { request: {}, needs: ['service:read', 'intention:read', 'mesh:read'] },
    'Doctor.SnapshotSchedule': { request: {}, needs: ['operator:read'], isNameless: true },
    'Internal.NodeInfo': { request: { node: CANARY, peer: '' }, needs: INSTANCES },
    'Internal.ServiceSummaries': { request: { filter: '', peer: '' }, needs: INSTANCES },
    'Internal.ExportedServices': { request: { peer: CANARY }, needs: ['service:read'], or: 'mesh:write' },
    'Internal.CatalogOverview': { request: {}, needs: ['operator:read'] },
    'Internal.GatewayServices': { request: { gateway: CANARY }, needs: INSTANCES },
    'Internal.GatewayIntentions': { request: { gateway: CANARY }, needs: ['service:read'] },
    'Internal.ServiceGraph': { request: {}, needs: INSTANCES, isNameless: true },
    'Internal.ServiceTopology': { request: { service: CANARY, kind: '' }, needs: ['service:read'], isNameless: true },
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
    'ConfigEntry.ApplyBatch': {
      request: { entries: [{ Kind: 'service-defaults', Name: 'new' }], isPlan: false },
      needs: ['service:write'],
    },
    'ConfigEntry.Delete': { request: { kind: 'service-defaults', name: CANARY }, needs: ['service:write'] },
    'ConfigEntry.Get': { request: { kind: 'service-defaults', name: CANARY }, needs: ['service:read'] },
    'ConfigEntry.List': { request: { kind: 'service-defaults' }, needs: ['service:read'] },
    'ConfigEntry.ReplicationStatus': { request: {}, needs: ['operator:read'], isNameless: true },
    'ConfigEntry.ReplicaList': { request: { knownIndex: 0 }, needs: ['mesh:read', 'service:read'] },
    'ConfigEntry.ReplicaRead': { request: { ids: [{ kind: 'service-defaults', name: CANARY }] }, needs: ['mesh:read', 'service:read'] },
    'FederationState.Get': { request: {}, needs: ['operator:read'], isNameless: true },
    'FederationState.MeshGateways': { request: {}, needs: ['node:read', 'service:read'], isNameless: true },
    'ConfigEntry.ResolveServiceConfig': { request: { service: CANARY, upstreams: [] }, needs: ['service:read'] },
    'ConfigEntry.ResolveEdgeGateway': { request: { kind: 'api-gateway', name: 'front' }, needs: ['service:write', 'mesh:read'] },
    'DiscoveryChain.Get': { request: { service: CANARY, compileDatacenter: '' }, needs: ['service:read'] },
    'Peering.GenerateToken': { request: { ...peering, ServerExternalAddresses: ['127.0.0.1:1'] }, needs: ['peering:write'] },
    'Peering.Establish': { request: { ...peering, PeeringToken: 'bogus' }, needs: ['peering:write'] },
    'Peering.Delete': { request: { name: CANARY }, needs: ['peering:write'] },
    'Peering.Read': { request: { name: CANARY }, needs: ['peering:read'] },
    'Peering.List': { request: {}, needs: ['peering:read'] },
    'Peering.Activity': { request: {}, needs: ['peering:read'], isNameless: true },
    'Peering.ExportedServices': { request: {}, needs: ['mesh:read'] },
    'Peering.ImportedService': { request: { peer: CANARY, service: CANARY }, needs: ['service:read'] },
    'Peering.TrustBundles': { request: { service: CANARY }, needs: ['service:write'] },
    'Peering.Routes': { request: {}, needs: ['mesh:read'] },
    'Intention.Create': { request: intention, needs: ['intention:write'] },
    'Intention.Update': { request: { ...byId, intention }, needs: ['intention:write'] },
    'Intention.Delete': { request: byId, needs: ['intention:write'] },
    'Intention.UpsertExact': { request: { ...pair, intention }, needs: ['intention:write'] },
    'Intention.DeleteExact': { request: pair, needs: ['intention:write'] },
    'Intention.List': { request: {}, needs: ['intention:read'] },
    'Intention.Get': { request: byId, needs: ['intention:read'] },
    'Intention.GetExact': { request: pair, needs: ['intention:read'] },
    'Intention.Match': { request: { by: 'destination', names: [CANARY] }, needs: ['intention:read'] },
    'Intention.Upstreams': { request: { service: CANARY }, needs: ['service:read'] },
    'Intention.Check': { request: pair, needs: ['service:read'], isNameless: true },
    'PreparedQuery.Create': { request: { ...CANARY_QUERY, Name: 'new' }, needs: ['query:write'] },
    'PreparedQuery.Update': { request: { ...CANARY_QUERY, ID: query.id }, needs: ['query:write'] },
    'PreparedQuery.Delete': { request: query, needs: ['query:write'] },
    'PreparedQuery.Get': { request: query, needs: ['query:read'], or: 'acl:write' },
    'PreparedQuery.List': { request: {}, needs: ['query:read'], or: 'acl:write' },
    'PreparedQuery.Explain': { request: CANARY_EXECUTION, needs: ['query:read'], or: 'acl:write' },
    'PreparedQuery.Execute': { request: CANARY_EXECUTION, needs: INSTANCES },
    'PreparedQuery.ExecuteRemote': { request: { query: { ...CANARY_QUERY, ID: 'any' }, limit: 0, connect: false }, needs: INSTANCES },
    'ConnectCA.Roots': OPEN,
    'ConnectCA.ConfigurationGet': { request: {}, needs: ['operator:write'], isNameless: true },
    'ConnectCA.ConfigurationSet': {
      request: { Provider: 'consul', Config: {}, State: {}, ForceWithoutCrossSigning: false },
      needs: ['operator:write'],
    },
    'ConnectCA.Sign': { request: { csr }, needs: ['node:write'] },
    'AutoConfig.InitialConfiguration': { request: { node: CANARY, datacenter: 'dc1', jwt: 'invalid' }, needs: [] },
    'AutoConfig.Settings': { request: { node: CANARY }, needs: ['node:write'], isNameless: true },
    'AutoEncrypt.Sign': { request: { csr, datacenter: 'dc1' }, needs: ['node:write'] },
    'Status.Leader': OPEN,
    'Status.Peers': OPEN,
    'Status.RaftStats': OPEN,
    'Operator.RaftGetConfiguration': { request: {}, needs: ['operator:read'], isNameless: true },
    'Operator.RaftRemovePeer': { request: { id: 'unknown' }, needs: ['operator:write'] },
    'Operator.RaftTransferLeader': { request: { id: 'unknown' }, needs: ['operator:write'] },
    'Operator.AutopilotGetConfiguration': { request: {}, needs: ['operator:read'], isNameless: true },
    'Operator.AutopilotSetConfiguration': { request: { config: DEFAULT_AUTOPILOT }, needs: ['operator:write'] },
    'Operator.AutopilotState': { request: {}, needs: ['operator:read'], isNameless: true },
    'Traffic.Report': { request: CANARY_TRAFFIC, needs: ['service:write'] },
    'Traffic.List': { request: {}, needs: ['service:read'] },
    'Tap.Read': { request: { destination: 'web', filter: {}, after: 0 }, needs: ['service:write'], isNameless: true },
    'Tap.Marks': { request: {}, needs: [], isNameless: true },
    'Tap.Orders': { request: { destination: 'web' }, needs: ['service:write'], isNameless: true },
    'Operator.Usage': { request: {}, needs: ['operator:read'], isNameless: true },
    'Operator.Keyring': { request: { operation: 'install', key: 'AAAA', relays: 0, wan: false }, needs: ['keyring:write'] },
    'Snapshot.Save': { request: {}, needs: ['acl:write'], isNameless: true },
    'Snapshot.Download': { request: {}, needs: ['acl:write'], isNameless: true },
    'Snapshot.Upload': { request: {}, needs: ['acl:write'] },
    'Snapshot.Restore': { request: { archive: Buffer.from('not an archive') }, needs: ['acl:write'] },
  };
}

function aclSamples(ids: GuardedIds): Pick<Samples, Extract<RpcMethod, `ACL.${string}`>> {
  const reading = <const Request>(request: Request): Sample<Request> => ({ request, needs: ['acl:read'] });
  const writing = <const Request>(request: Request): Sample<Request> => ({ request, needs: ['acl:write'] });
  const token = { id: ids['ACL.TokenRead'] };
  const login = { AuthMethod: CANARY, ClientNonce: '' };
  return {
    'ACL.Bootstrap': { request: { secret: '' }, needs: [] },
    'ACL.TokenSet': writing({ token: decode(aclTokenRequest, {}), isCreate: true }),
    'ACL.TokenClone': writing({ ...token, description: '' }),
    'ACL.TokenDelete': writing(token),
    'ACL.TokenRead': reading({ ...token, isExpanded: true }),
    'ACL.TokenSelf': OPEN,
    'ACL.TokenList': reading({ policy: '', role: '', authMethod: '', serviceName: '' }),
    'ACL.PolicySet': writing(decode(aclPolicy, { Name: 'new' })),
    'ACL.PolicyDelete': writing({ id: ids['ACL.PolicyRead'] }),
    'ACL.PolicyRead': reading({ id: '', name: CANARY }),
    'ACL.PolicyList': reading({}),
    'ACL.RoleSet': writing(decode(aclRole, { Name: 'new' })),
    'ACL.RoleDelete': writing({ id: ids['ACL.RoleRead'] }),
    'ACL.RoleRead': reading({ id: '', name: CANARY }),
    'ACL.RoleList': reading({ policy: '' }),
    'ACL.Import': writing({ Policy: decode(aclPolicy, { ID: '1a9047ed-0000-4000-8000-000000000001', Name: 'imported' }) }),

    'ACL.ReplicationStatus': OPEN,
    'ACL.ReplicaList': { ...reading({ hasTokens: false, knownIndex: 0 }), isNameless: true },
    'ACL.ReplicaRead': writing({ kind: 'token', ids: [token.id] }),
    'ACL.AuthMethodSet': writing(CANARY_METHOD),
    'ACL.AuthMethodDelete': writing({ name: CANARY }),
    'ACL.AuthMethodRead': reading({ name: CANARY }),
    'ACL.AuthMethodList': reading({}),
    'ACL.BindingRuleSet': writing(CANARY_BINDING),
    'ACL.BindingRuleDelete': writing({ id: ids['ACL.BindingRuleRead'] }),
    'ACL.BindingRuleRead': reading({ id: ids['ACL.BindingRuleRead'] }),
    'ACL.BindingRuleList': reading({ authMethod: '' }),
    'ACL.Login': { request: { AuthMethod: CANARY, BearerToken: 'invalid', Meta: {} }, needs: [] },
    'ACL.Logout': OPEN,
    // It names only methods of the type oidc, and the canary has another.
    'ACL.OidcMethodList': { request: {}, needs: [], isNameless: true },
    'ACL.OidcAuthUrl': { request: { ...login, RedirectURI: '', Meta: {} }, needs: [] },
    'ACL.OidcCallback': { request: { ...login, State: '', Code: '' }, needs: [] },
    'ACL.ResolveToken': { request: { datacenter: 'dc1' }, needs: [], isNameless: true },
    'ACL.Explain': reading({ ...token, resource: 'operator', segment: '' }),
    'ACL.Observe': { request: { observations: [] }, needs: [] },
    'ACL.LearnSet': writing({ ...token, operation: 'stop' }),
    'ACL.LearnList': reading({ id: '' }),
  };
}
