import { sameFields, sameValue } from '@lictor/base';
import { validateWeights } from '@lictor/mesh/internal';
import { type HealthCheck, type Node, node as nodeSchema, type NodeService, nodeService, schema } from '@lictor/protocol/internal';
import type { CheckGroup, ServiceRow } from '../../state/tables/catalog.ts';

/**
 * Builds every catalog row. All rows of a table have their fields in one order (one V8 hidden class), and common values are shared between
 * rows, which keeps the memory for 20,000 instances small.
 */
const NO_STRINGS: readonly string[] = Object.freeze([]);
const EVEN_WEIGHTS: NodeService['Weights'] = Object.freeze({ Passing: 1, Warning: 1 });
const NOT_NATIVE: NodeService['Connect'] = Object.freeze({ Native: false });
const NATIVE: NodeService['Connect'] = Object.freeze({ Native: true });
const NO_DEFINITION: HealthCheck['Definition'] = Object.freeze({});

/** The `Proxy` field of an instance that is not a proxy. */
export const NO_PROXY: NodeService['Proxy'] = Object.freeze({
  DestinationServiceName: '',
  DestinationServiceID: '',
  LocalServiceAddress: '',
  LocalServicePort: 0,
  LocalServiceSocketPath: '',
  Mode: '',
  Config: null,
  Upstreams: [],
  MeshGateway: { Mode: '' },
  Expose: { Checks: false, Paths: [] },
  TransparentProxy: { OutboundListenerPort: 0, DialedDirectly: false },
  MutualTLSMode: '',
});

const optionalNodeFields = schema.optionalFields(nodeSchema);
const optionalServiceFields = schema.optionalFields(nodeService);

/** A service instance as commands carry it. Without `Proxy` it is not a proxy. */
export type ServiceFields = Omit<NodeService, 'Proxy' | 'CreateIndex' | 'ModifyIndex'> & { readonly Proxy?: NodeService['Proxy'] };

/** Words that occur in many checks. Decoding creates a new string for each occurrence; rows share these instead. */
const CHECK_WORDS = [
  'passing',
  'warning',
  'critical',
  'tcp',
  'http',
  'ttl',
  'alias',
  'grpc',
  'script',
  'udp',
  'h2ping',
  'docker',
  'os_service',
];
const SHARED_WORDS: ReadonlyMap<string, string> = new Map(CHECK_WORDS.map((word) => [word, word]));

const RAFT_INDEXES = ['CreateIndex', 'ModifyIndex'];

/** Builds the row of a node. Fields that earlier versions do not store are kept only when the cluster's `featureLevel` includes them. */
export function makeNodeRow(node: Omit<Node, 'CreateIndex' | 'ModifyIndex'>, featureLevel?: number): Node {
  const row: Node = {
    ID: node.ID,
    Node: node.Node,
    Address: node.Address,
    Datacenter: node.Datacenter,
    TaggedAddresses: node.TaggedAddresses,
    Meta: node.Meta,
    CreateIndex: 0,
    ModifyIndex: 0,
  };
  return withFields(row, optionalNodeFields(node, featureLevel));
}

/** Builds the row of an instance. `nodeName` should be the string from the node's row, so that all instances of the node share one copy. */
export function makeServiceRow(nodeName: string, service: ServiceFields, featureLevel?: number): ServiceRow {
  const { Proxy: proxy } = service;
  const isDefaultProxy = proxy === undefined || (service.Kind === '' && sameValue(proxy, NO_PROXY));
  const row: ServiceRow = {
    Node: nodeName,
    Kind: service.Kind,
    ID: service.ID,
    Service: service.Service === service.ID ? service.ID : service.Service,
    Tags: service.Tags.length === 0 ? NO_STRINGS : service.Tags,
    Address: service.Address,
    TaggedAddresses: service.TaggedAddresses,
    Meta: service.Meta,
    Port: service.Port,
    SocketPath: service.SocketPath,
    Weights: usableWeights(service.Weights),
    EnableTagOverride: service.EnableTagOverride,
    Proxy: isDefaultProxy ? NO_PROXY : proxy,
    Connect: service.Connect.Native ? NATIVE : NOT_NATIVE,
    PeerName: service.PeerName,
    CreateIndex: 0,
    ModifyIndex: 0,
  };
  return withFields(row, optionalServiceFields(service, featureLevel));
}

/** Clients without support for weights send zeros. Like Consul, this replaces invalid weights by 1 and 1. */
function usableWeights(weights: NodeService['Weights']): NodeService['Weights'] {
  const isUsable = validateWeights(weights) === undefined && !sameValue(weights, EVEN_WEIGHTS);
  return isUsable ? weights : EVEN_WEIGHTS;
}

/** Adds rarely used fields only when they are set, because a field that is always present costs memory in every row. */
function withFields<Row extends object>(row: Row, fields: Partial<Row> | undefined): Row {
  return fields === undefined ? row : { ...row, ...fields };
}

function shared<Word extends string>(word: Word): Word {
  return (SHARED_WORDS.get(word) as Word | undefined) ?? word;
}

/** Builds the row of a check. `service` is the instance that the check belongs to; undefined for a node check. */
export function makeCheckRow(nodeName: string, check: HealthCheck, service: ServiceRow | undefined): HealthCheck {
  return {
    Node: nodeName,
    CheckID: check.CheckID,
    Name: check.Name,
    Status: shared(check.Status === ('' as HealthCheck['Status']) ? 'critical' : check.Status),
    Notes: check.Notes,
    Output: check.Output,
    ServiceID: service?.ID ?? '',
    ServiceName: service?.Service ?? check.ServiceName,
    ServiceTags: service?.Tags ?? (check.ServiceTags.length === 0 ? NO_STRINGS : check.ServiceTags),
    Type: shared(check.Type),
    Interval: check.Interval,
    Timeout: check.Timeout,
    ExposedPort: check.ExposedPort,
    Definition: Object.keys(check.Definition).length === 0 ? NO_DEFINITION : check.Definition,
    PeerName: check.PeerName,
    CreateIndex: 0,
    ModifyIndex: 0,
  };
}

export function makeCheckGroup(nodeName: string, serviceId: string, checkIds: readonly string[]): CheckGroup {
  return { Node: nodeName, ServiceID: serviceId, CheckIDs: checkIds.length === 0 ? NO_STRINGS : checkIds, CreateIndex: 0, ModifyIndex: 0 };
}

/**
 * Whether two rows are equal apart from their Raft indexes. A write that changes nothing must not advance ModifyIndex, or each catalog sync
 * would wake every blocking query.
 */
export function sameContent(left: object, right: object): boolean {
  return sameFields(left, right, RAFT_INDEXES);
}
