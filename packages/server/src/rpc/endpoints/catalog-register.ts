import { sameValue } from '@lictor/base';
import { type Authorizer, requireAccess } from '@lictor/mesh/internal';
import {
  type HealthCheck,
  LictorError,
  type Node,
  node as nodeSchema,
  type NodeService,
  nodeService,
  type RegisterCheck,
  type RegisterRequest,
  type RegisterService,
  rejected,
  schema,
  type ServiceKind,
} from '@lictor/protocol/internal';
import type { NodeFields } from '../../fsm/catalog/nodes.ts';
import { NO_PROXY, type ServiceFields } from '../../fsm/catalog/rows.ts';
import { CATALOG_REGISTER, type RegisterBody } from '../../fsm/commands/catalog.ts';
import { concernsNode, requireNodeWrite, requireOwner } from '../../queries/acl.ts';
import { checkKey, checksTable, CONSUL_SERVICE, nodeKey, nodesTable, serviceKey, servicesTable } from '../../state/tables/catalog.ts';
import type { WriteContext, WriteEndpoint } from '../types.ts';
import { normaliseCheck, normaliseInstance } from './shared/normalise.ts';
import { assertCheck, assertNode, assertService, refusePeers } from './shared/validate.ts';

const optionalNodeFields = schema.optionalFields(nodeSchema);
const optionalServiceFields = schema.optionalFields(nodeService);

/** PUT /v1/catalog/register: registers a node, optionally with one service instance and checks. */
export const register: WriteEndpoint<'Catalog.Register'> = async (request, context) => {
  const body = toRegisterBody(request, context.datacenter);
  authorize(body, request.SkipNodeUpdate, context);
  const { index } = await context.propose(CATALOG_REGISTER, body);
  return { index, value: undefined };
};

/** Validates in Consul's order, so that a request with several errors gets the same message. */
function toRegisterBody(request: RegisterRequest, datacenter: string): RegisterBody {
  refusePeers([request, request.Service, request.Check, ...request.Checks]);
  const isElsewhere = request.Datacenter !== '' && request.Datacenter !== datacenter;
  if (isElsewhere) throw new LictorError('no-path-to-datacenter', 'No path to datacenter');
  assertNode(request);
  if (request.Address === '' && !request.SkipNodeUpdate) {
    throw rejected('Must provide address if SkipNodeUpdate is not set');
  }
  const service = request.Service === undefined ? undefined : toNodeService(request.Service);
  if (service !== undefined) assertService(service);
  const checks = toHealthChecks(request);
  checks.forEach(assertCheck);
  const node: NodeFields = {
    ID: request.ID,
    Node: request.Node,
    Address: request.Address,
    Datacenter: datacenter,
    TaggedAddresses: request.TaggedAddresses,
    Meta: request.NodeMeta,
    ...optionalNodeFields(request),
  };
  return { node, skipNodeUpdate: request.SkipNodeUpdate, checks, ...(service === undefined ? {} : { service: toServiceFields(service) }) };
}

/** Omits the `Proxy` field of instances that are not proxies: it would be half of the log entry. */
function toServiceFields(service: NodeService): ServiceFields {
  const { Proxy: proxy, CreateIndex: _created, ModifyIndex: _modified, ...fields } = service;
  return service.Kind === '' && sameValue(proxy, NO_PROXY) ? fields : { ...fields, Proxy: proxy };
}

/**
 * Applies Consul's rules: an unchanged node can be sent again without node:write, and a service id cannot be taken from a service that the
 * caller may not write. The same holds for the ids of checks and nodes.
 */
function authorize(body: RegisterBody, skipNodeUpdate: boolean, context: WriteContext): void {
  const { authorizer } = context;
  const { service } = body;
  if (service !== undefined) {
    if (service.Service !== CONSUL_SERVICE) requireAccess(authorizer, 'service', service.Service, 'write');
    if (service.Kind === 'connect-proxy') requireAccess(authorizer, 'service', service.Proxy?.DestinationServiceName ?? '', 'write');
  }
  if (!mayWriteAll(authorizer)) authorizeChanges(body, skipNodeUpdate, context);
  for (const check of body.checks) authorizeCheck(check, body, context);
}

/**
 * Whether the caller may write all nodes and services, so that single rows need no check. A token in learning mode never takes this
 * shortcut, because the permissions that the registration needs would then not be recorded.
 */
function mayWriteAll(authorizer: Authorizer): boolean {
  return (
    authorizer.unobserved === undefined && authorizer.allowsPrefix('node', '', 'write') && authorizer.allowsPrefix('service', '', 'write')
  );
}

/** Requires write permission for the existing rows that the registration would replace. */
function authorizeChanges({ node, service, checks }: RegisterBody, skipNodeUpdate: boolean, context: WriteContext): void {
  const { authorizer } = context;
  const reader = context.reader();
  const known = reader.get(nodesTable, nodeKey(node.Node));
  if (known === undefined || (!skipNodeUpdate && isChanged(known, node))) requireNodeWrite(authorizer, reader, node);
  if (service !== undefined) {
    requireAccess(authorizer, 'service', service.Service, 'write');
    const other = reader.get(servicesTable, serviceKey(node.Node, service.ID));
    if (other !== undefined) requireOwner(authorizer, 'service', other.Service, service.ID);
  }
  for (const { CheckID } of checks) {
    const other = reader.get(checksTable, checkKey(node.Node, CheckID));
    if (other?.ServiceID === '') requireAccess(authorizer, 'node', node.Node, 'write');
    else if (other !== undefined) requireOwner(authorizer, 'service', other.ServiceName, CheckID);
  }
}

function isChanged(known: Node, node: NodeFields): boolean {
  return (
    known.ID !== node.ID ||
    known.Address !== node.Address ||
    !sameValue(known.TaggedAddresses, node.TaggedAddresses) ||
    !sameValue(known.Meta, node.Meta) ||
    !sameValue(optionalNodeFields(known), optionalNodeFields(node))
  );
}

function authorizeCheck(check: HealthCheck, body: RegisterBody, context: WriteContext): void {
  const node = body.node.Node;
  if (check.Node.toLowerCase() !== node.toLowerCase()) {
    throw rejected(`Node '${check.Node}' for check '${check.CheckID}' doesn't match register request node '${node}'`);
  }
  if (concernsNode(check)) requireAccess(context.authorizer, 'node', node, 'write');
  if (check.ServiceID === '' || body.service?.ID === check.ServiceID) return;
  const other = context.reader().get(servicesTable, serviceKey(node, check.ServiceID));
  if (other === undefined) {
    throw rejected(`Unknown service ID '${check.ServiceID}' for check ID '${check.CheckID}'`);
  }
  requireAccess(context.authorizer, 'service', other.Service, 'write');
}

/** Converts a registration's `Service` to a complete service instance. */
export function toNodeService(service: RegisterService): NodeService {
  return normaliseInstance({
    Kind: service.Kind as ServiceKind,
    ID: service.ID,
    Service: service.Service,
    Tags: service.Tags,
    Address: service.Address,
    TaggedAddresses: service.TaggedAddresses,
    Meta: service.Meta,
    Port: service.Port,
    SocketPath: service.SocketPath,
    Weights: service.Weights ?? { Passing: 1, Warning: 1 },
    EnableTagOverride: service.EnableTagOverride,
    Proxy: service.Proxy ?? NO_PROXY,
    Connect: { Native: service.Connect?.Native ?? false },
    PeerName: '',
    CreateIndex: service.CreateIndex,
    ModifyIndex: service.ModifyIndex,
    ...optionalServiceFields(service),
  });
}

/** Collects `Checks` and `Check`. The single one comes last, as in Consul. */
export function toHealthChecks(request: RegisterRequest): readonly HealthCheck[] {
  const checks = request.Check === undefined ? request.Checks : [...request.Checks, request.Check];
  return checks.map((check) => toHealthCheck(request.Node, check));
}

function toHealthCheck(node: string, check: RegisterCheck): HealthCheck {
  return normaliseCheck({
    Node: check.Node === '' ? node : check.Node,
    CheckID: check.CheckID,
    Name: check.Name,
    // Consul accepts any status and lists the check under it.
    Status: check.Status as HealthCheck['Status'],
    Notes: check.Notes,
    Output: check.Output,
    ServiceID: check.ServiceID,
    ServiceName: check.ServiceName,
    ServiceTags: check.ServiceTags,
    Type: check.Type,
    Interval: check.Interval,
    Timeout: check.Timeout,
    ExposedPort: check.ExposedPort,
    Definition: setFieldsOf(check.Definition),
    PeerName: '',
    CreateIndex: check.CreateIndex,
    ModifyIndex: check.ModifyIndex,
  });
}

/** Fields that a catalog check has outside of its definition, and the token, which is a secret of the agent. */
const NOT_IN_DEFINITION: ReadonlySet<string> = new Set(['ID', 'CheckID', 'Name', 'Notes', 'ServiceID', 'Status', 'Token']);

function setFieldsOf(definition: RegisterCheck['Definition']): HealthCheck['Definition'] {
  const fields: Record<string, unknown> = {};
  if (definition === undefined) return fields as HealthCheck['Definition'];
  for (const name in definition) {
    const value = definition[name as keyof typeof definition];
    if (!isZero(value) && !NOT_IN_DEFINITION.has(name)) fields[name] = value;
  }
  return fields as HealthCheck['Definition'];
}

function isZero(value: unknown): boolean {
  if (value === '' || value === 0 || value === false || value === undefined || value === null) return true;
  return typeof value === 'object' && Object.keys(value).length === 0;
}
