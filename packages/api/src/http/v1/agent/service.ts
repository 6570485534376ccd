import { agentServiceFilterType, expandSidecar, normaliseService, validateService } from '@lictor/mesh/internal';
import { LictorError, NO_TOKEN, Secret, type ServiceDefinition, serviceDefinition } from '@lictor/protocol/internal';
import type { EffectiveService, RegisterOptions } from '../../../contracts/index.ts';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import * as openApi from '../../openapi/operation.ts';
import { EMPTY_REPLY, type Reply, valueReply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { refuseNamespace } from '../../request/enterprise.ts';
import { readJsonBody } from '../../request/json-body.ts';
import { parseWait } from '../../request/read-options.ts';
import { parseGoBoolean } from '../../request/strconv.ts';
import { accessCheck, confirmToken, requireAccess, requireThroughout, withPermissions } from '../../routing/authorize.ts';
import { acl, type Route } from '../../routing/route.ts';
import { agentServiceJson } from '../../serializers/agent-service.ts';
import { filterItems } from './filtered.ts';
import { requireServiceRegistration } from './registration-access.ts';

const REPORT_PROXY_READY: openApi.Operation = {
  id: 'reportProxyReady',
  summary: 'Run the checks of a sidecar whose listeners have opened',
  parameters: [openApi.segment('id', 'The service ID of the sidecar.')],
};

/** The agent's own services, and Lictor's own endpoint by which a sidecar reports that it is ready. */
export const agentServiceRoutes = [
  { method: 'PUT', path: '/v1/agent/service/register', acl: acl.items('service', 'write'), handle: register },
  { method: 'PUT', path: '/v1/agent/service/deregister/', acl: acl.local('service', 'write', serviceName), handle: deregister },
  { method: 'PUT', path: '/v1/agent/service/maintenance/', acl: acl.local('service', 'write', serviceName), handle: maintenance },
  {
    method: 'PUT',
    path: '/v1/agent/lictor/proxy-ready/',
    acl: acl.local('service', 'write', serviceName),
    handle: proxyReady,
    openApi: REPORT_PROXY_READY,
  },
  { method: 'GET', path: '/v1/agent/services', acl: acl.items('service', 'read'), handle: list },
  { method: 'GET', path: '/v1/agent/service/', acl: acl.items('service', 'read'), handle: get },
] as const satisfies readonly Route[];

/** The name for the ACL rule: rules name services, while paths name instances. */
function serviceName(request: ApiRequest, deps: ApiDeps): string | undefined {
  return deps.services.get(request.pathSuffix)?.Service;
}

const GO_TYPE =
  'struct { EnableTagOverrideSnake bool "json:\\"enable_tag_override\\""; TaggedAddressesSnake map[string]structs.ServiceAddress ' +
  '"json:\\"tagged_addresses\\""; *structs.Alias }';

async function register(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const definition = await readJsonBody(request, serviceDefinition, { goType: GO_TYPE, goStruct: '.Alias', ignoredKeys: ['Locality'] });
  if (definition.Name === '') throw badRequest('Missing service name');
  const replace = request.query.get('replace-existing-checks');
  const replaceExistingChecks = request.query.has('replace-existing-checks') && (replace === '' || replace === 'true');
  const options: RegisterOptions = { token: registrationToken(definition.Token, request), replaceExistingChecks, source: 'api' };
  if (request.config.aclEnabled) await registerIfAllowed(definition, options, request, deps);
  else await deps.services.register(definition, options);
  await deps.synced();
  return EMPTY_REPLY;
}

/**
 * Checks and registers in one step, so that no other registration comes between. A sidecar with a token of its own is checked with that
 * token.
 */
async function registerIfAllowed(
  definition: ServiceDefinition,
  options: RegisterOptions,
  request: ApiRequest,
  deps: ApiDeps,
): Promise<void> {
  validateService(definition);
  // The port is not allocated yet. Any port gives the same names and IDs of checks.
  const sidecar = expandSidecar(definition, 1);
  const sidecarToken = new Secret(definition.Connect?.SidecarService?.Token ?? '');
  const sidecarAuthorizer = sidecarToken.isEmpty ? undefined : await confirmToken(sidecarToken, deps);
  await withPermissions(request, deps, (authorizer) => {
    requireServiceRegistration(authorizer, normaliseService(definition), deps);
    if (sidecar !== undefined) requireServiceRegistration(sidecarAuthorizer ?? authorizer, sidecar, deps);
    return deps.services.register(definition, options);
  });
}

/** The token in the registration, or else the caller's. The agent's default token is never used. */
export function registrationToken(inBody: string, request: ApiRequest): Secret {
  if (inBody !== '') return new Secret(inBody);
  return request.sentToken ? request.token : NO_TOKEN;
}

async function deregister(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  requireKnown(request, deps);
  await deps.services.deregister(request.pathSuffix);
  await deps.synced();
  return EMPTY_REPLY;
}

async function maintenance(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  if (request.pathSuffix === '') throw badRequest('Missing service ID');
  const enable = parseEnable(request);
  refuseNamespace(request);
  requireKnown(request, deps);
  await deps.services.setMaintenance(request.pathSuffix, enable, request.query.get('reason'), request.token);
  await deps.synced();
  return EMPTY_REPLY;
}

/** @throws LictorError 400 with Consul's texts */
export function parseEnable(request: ApiRequest): boolean {
  if (!request.query.has('enable')) throw badRequest('Missing value for enable');
  const text = request.query.get('enable');
  const enable = parseGoBoolean(text);
  if (enable === undefined) throw badRequest(`Invalid value for enable: ${JSON.stringify(text)}`);
  return enable;
}

/** A sidecar calls this when its listeners are open. Its checks run at once, so that its first callers need not wait for an interval. */
function proxyReady(request: ApiRequest, deps: ApiDeps): Reply {
  requireKnown(request, deps);
  deps.checks.runNow(request.pathSuffix);
  return EMPTY_REPLY;
}

function requireKnown(request: ApiRequest, deps: ApiDeps): void {
  if (deps.services.get(request.pathSuffix) !== undefined) return;
  const text = `Unknown service ID ${JSON.stringify(request.pathSuffix)}. Ensure that the service ID is passed, not the service name.`;
  throw new LictorError('not-found', text);
}

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const services = [...deps.services.list().values()].sort((a, b) => (a.ID < b.ID ? -1 : 1));
  const { items, headers } = await filterItems(
    services,
    (authorizer, service) => authorizer.allows('service', service.Service, 'read'),
    agentServiceFilterType,
    request,
    deps,
  );
  const { datacenter } = request.config;
  const body = Object.fromEntries(items.map((service) => [service.ID, agentServiceJson(service, datacenter)]));
  return valueReply(request, body, headers);
}

/** Blocks on a content hash instead of an index: `?hash=&wait=`. */
async function get(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { maxWaitMs } = parseWait(request);
  refuseNamespace(request);
  const id = request.pathSuffix;
  const hash = request.query.get('hash');
  const mayRead = accessCheck('service', 'read', () => deps.services.get(id)?.Service);
  await requireThroughout(request, deps, mayRead);
  let found = await deps.services.effective(id, request.token);
  if (hash !== '' && hash === found?.contentHash)
    found = await deps.services.waitForChange(id, hash, maxWaitMs, request.token, request.signal);
  // Another service may have taken the ID meanwhile.
  await requireAccess(request, deps, 'service', 'read', found?.service.Service);
  return reply(found, id, request);
}

function reply(found: EffectiveService | undefined, id: string, request: ApiRequest): Reply {
  if (found === undefined) throw new LictorError('not-found', `unknown service ID: ${id}`);
  const body = agentServiceJson(found.service, request.config.datacenter, found.contentHash);
  return valueReply(request, body, ['X-Consul-Contenthash', found.contentHash]);
}
