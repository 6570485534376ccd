import { sameValue } from '@lictor/base';
import {
  describeDiskFault,
  type HealthCheck,
  hostOfMember,
  isServerMember,
  type Member,
  type Node,
  type NodeService,
  portOfMember,
} from '@lictor/protocol/internal';
import type { MemberPool } from '../cluster/directory.ts';
import { type NodeFields, SERF_HEALTH_CHECK_ID } from '../fsm/catalog/nodes.ts';
import { NO_PROXY } from '../fsm/catalog/rows.ts';
import { CATALOG_DEREGISTER, CATALOG_REGISTER, type DeregisterBody, type RegisterBody } from '../fsm/commands/catalog.ts';
import { checkKey, checksTable, CONSUL_SERVICE, nodeKey, nodesTable, serviceKey, servicesTable } from '../state/tables/catalog.ts';
import type { StateReader } from '../state/types.ts';

export type Correction =
  | { readonly type: typeof CATALOG_REGISTER; readonly body: RegisterBody }
  | { readonly type: typeof CATALOG_DEREGISTER; readonly body: DeregisterBody };

/** The outputs that Consul writes. */
const OUTPUTS = { passing: 'Agent alive and reachable', critical: 'Agent not live or unreachable' } as const;

/**
 * The changes that make the catalog match one member, in order. They keep the node's other fields, such as its metadata, which others write.
 * @param logFault the code of the error that keeps the member from writing its Raft log
 */
export function correctionsFor(
  reader: StateReader,
  member: Member,
  pool: MemberPool,
  selfId: string,
  logFault?: string,
): readonly Correction[] {
  const node = reader.get(nodesTable, nodeKey(member.name));
  if (member.status === 'alive' && logFault !== undefined && node?.ID === member.id) {
    return markCritical(reader, node, `Server cannot write its Raft log: ${describeDiskFault(logFault)}`);
  }
  if (member.status === 'alive') return whenAlive(reader, node, member, pool);
  if (node === undefined || (node.ID !== '' && node.ID !== member.id)) return [];
  // A leader never deregisters itself; its successor does.
  if (member.status !== 'failed' && member.id === selfId) return [];
  const corrections: readonly Correction[] =
    member.status === 'failed'
      ? markCritical(reader, node)
      : [{ type: CATALOG_DEREGISTER, body: { node: node.Node, serviceId: '', checkId: '' } }];
  // The search of the pool comes last, because a pool can have thousands of failed members that need no correction.
  return corrections.length === 0 || hasLivingMember(pool, member.name) ? [] : corrections;
}

/** Whether a node belongs to a living member now. That may be a replacement, or one that has returned since the round began. */
export function hasLivingMember(pool: MemberPool, node: string): boolean {
  const key = nodeKey(node);
  return pool.members().some(({ name, status }) => status === 'alive' && nodeKey(name) === key);
}

/** The changes that mark a node as failed although gossip has no member for it. */
export function correctionsForLost(reader: StateReader, name: string): readonly Correction[] {
  const node = reader.get(nodesTable, nodeKey(name));
  return node === undefined ? [] : markCritical(reader, node);
}

function whenAlive(reader: StateReader, node: Node | undefined, member: Member, pool: MemberPool): readonly Correction[] {
  const known = reader.get(servicesTable, serviceKey(member.name, CONSUL_SERVICE));
  const body = missingRegistration(reader, node, member, known);
  // The agent of this node was a server before and is a client now, so its `consul` service has to go. The metadata tells
  // that service from one that a client has registered under the same name.
  const wasServer = known?.Meta?.['raft_version'] !== undefined && !hasServer(member) && node?.ID === member.id;
  const retired: Correction = { type: CATALOG_DEREGISTER, body: { node: member.name, serviceId: CONSUL_SERVICE, checkId: '' } };
  if (body === undefined) return wasServer ? [retired] : [];
  // The state refuses to give a node's name to another id while the node is healthy. When no living member has the old id, the node is marked
  // as failed first, so that the member can take the name.
  const isOfDeadMember =
    node !== undefined && node.ID !== member.id && !pool.members().some(({ id, status }) => id === node.ID && status === 'alive');
  const wasMember = node !== undefined && serfHealthOf(reader, node) !== undefined;
  return [
    ...(isOfDeadMember && wasMember ? markCritical(reader, node) : []),
    { type: CATALOG_REGISTER, body },
    ...(wasServer ? [retired] : []),
  ];
}

/** The registration that the catalog lacks for a living member; undefined when it is complete. */
function missingRegistration(
  reader: StateReader,
  node: Node | undefined,
  member: Member,
  known: NodeService | undefined,
): RegisterBody | undefined {
  const { id, name, tags } = member;
  const address = hostOfMember(member);
  const wanted = hasServer(member) ? consulService(member) : undefined;
  const hasService = wanted === undefined || (known?.Port === wanted.Port && sameValue(known.Meta, wanted.Meta));
  if (node?.Address === address && node.ID === id && serfHealthOf(reader, node)?.Status === 'passing' && hasService) return undefined;
  const isSame = node !== undefined && (node.ID === id || node.ID === '');
  const kept = isSame ? fieldsOf(node) : { TaggedAddresses: null, Meta: { 'consul-version': versionOf(member) } };
  return {
    node: { ...kept, ID: id, Node: name, Address: address, Datacenter: tags['dc'] ?? '' },
    // If its agent registers the node before this command is applied, the agent's fields are kept.
    skipNodeUpdate: node === undefined,
    ...(wanted !== undefined && { service: wanted }),
    checks: [serfHealth(name, 'passing')],
  };
}

/** Whether the member is a server that can be called. */
function hasServer(member: Member): boolean {
  return isServerMember(member) && portOfMember(member, 'port') > 0;
}

function markCritical(reader: StateReader, node: Node, output?: string): readonly Correction[] {
  const wanted = serfHealth(node.Node, 'critical', output);
  const known = serfHealthOf(reader, node);
  if (known?.Status === 'critical' && known.Output === wanted.Output) return [];
  return [{ type: CATALOG_REGISTER, body: { node: fieldsOf(node), skipNodeUpdate: true, checks: [wanted] } }];
}

function fieldsOf({ CreateIndex: _created, ModifyIndex: _modified, ...fields }: Node): NodeFields {
  return fields;
}

function serfHealthOf(reader: StateReader, node: Node): HealthCheck | undefined {
  return reader.get(checksTable, checkKey(node.Node, SERF_HEALTH_CHECK_ID));
}

/** Names by key of the nodes that were registered as members of gossip. External nodes have no `serfHealth` check. */
export function memberNodes(reader: StateReader): ReadonlyMap<string, string> {
  const nodes = new Map<string, string>();
  for (const node of reader.scan(nodesTable)) {
    if (serfHealthOf(reader, node) !== undefined) nodes.set(nodeKey(node.Node), node.Node);
  }
  return nodes;
}

/** The check that shows whether gossip can reach a member's node. */
export function serfHealth(node: string, status: keyof typeof OUTPUTS, output: string = OUTPUTS[status]): HealthCheck {
  return {
    Node: node,
    CheckID: SERF_HEALTH_CHECK_ID,
    Name: 'Serf Health Status',
    Status: status,
    Notes: '',
    Output: output,
    ServiceID: '',
    ServiceName: '',
    ServiceTags: [],
    Type: '',
    Interval: '',
    Timeout: '',
    ExposedPort: 0,
    Definition: {},
    PeerName: '',
    CreateIndex: 0,
    ModifyIndex: 0,
  };
}

/** The instance of the `consul` service that represents a server. */
function consulService(member: Member): NodeService {
  const isReplica = String(member.tags['read_replica'] === '1');
  const grpcPort = portOfMember(member, 'grpc_port');
  const grpcTlsPort = portOfMember(member, 'grpc_tls_port');
  return {
    Kind: '',
    ID: CONSUL_SERVICE,
    Service: CONSUL_SERVICE,
    Tags: [],
    Address: '',
    TaggedAddresses: null,
    Meta: {
      ...(grpcPort > 0 ? { grpc_port: String(grpcPort) } : {}),
      ...(grpcTlsPort > 0 ? { grpc_tls_port: String(grpcTlsPort) } : {}),
      non_voter: isReplica,
      raft_version: '3',
      read_replica: isReplica,
      serf_protocol_current: '2',
      serf_protocol_max: '5',
      serf_protocol_min: '1',
      version: versionOf(member),
    },
    Port: portOfMember(member, 'port'),
    SocketPath: '',
    Weights: { Passing: 1, Warning: 1 },
    EnableTagOverride: false,
    Proxy: NO_PROXY,
    Connect: { Native: false },
    PeerName: '',
    CreateIndex: 0,
    ModifyIndex: 0,
  };
}

/** The version of Consul's API that a member reports. Its build tag is `1.21.0:` or `1.21.0:revision`. */
function versionOf({ tags }: Member): string {
  return tags['build']?.split(':', 1)[0] ?? '';
}
