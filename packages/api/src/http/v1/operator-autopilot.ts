import { autopilotConfigurationRequest, DEFAULT_AUTOPILOT, LictorError } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import { badRequest } from '../errors.ts';
import { encodeJson } from '../reply/encode-json.ts';
import { booleanReply, jsonReply, type Reply, TRUE_REPLY } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { readJsonBody } from '../request/json-body.ts';
import { readOptions } from '../request/read-options.ts';
import { parseUint } from '../request/strconv.ts';
import { write } from '../request/write.ts';
import { acl, type Route } from '../routing/route.ts';
import { autopilotConfigurationJson, autopilotHealthJson, autopilotStateJson } from '../serializers/autopilot.ts';

/** /v1/operator/autopilot. */
export const operatorAutopilotRoutes = [
  { method: 'GET', path: '/v1/operator/autopilot/configuration', acl: acl.server('operator', 'read'), handle: configuration },
  { method: 'PUT', path: '/v1/operator/autopilot/configuration', acl: acl.server('operator', 'write'), handle: configure },
  { method: 'GET', path: '/v1/operator/autopilot/health', acl: acl.server('operator', 'read'), handle: health },
  { method: 'GET', path: '/v1/operator/autopilot/state', acl: acl.server('operator', 'read'), handle: state },
] as const satisfies readonly Route[];

/** The status for an unhealthy cluster, which load balancers and monitors evaluate. */
const UNHEALTHY = 429;

async function configuration(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value } = await deps.server.call('Operator.AutopilotGetConfiguration', {}, readOptions(request));
  return jsonReply(encodeJson(autopilotConfigurationJson(value), request.indent));
}

/** Replaces the whole configuration: fields that are not sent get their default. */
async function configure(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const sent = await readJsonBody(request, autopilotConfigurationRequest, {
    goStruct: 'AutopilotConfiguration',
    ignoredKeys: ['CreateIndex', 'ModifyIndex'],
    fail: (reason) => badRequest(`Error parsing autopilot config: ${reason}`),
  });
  const cas = parseCas(request);
  const value = await write('Operator.AutopilotSetConfiguration', { config: { ...DEFAULT_AUTOPILOT, ...sent }, ...cas }, request, deps);
  return cas.cas === undefined ? TRUE_REPLY : booleanReply(value);
}

function parseCas(request: ApiRequest): { readonly cas?: number } {
  if (!request.query.has('cas')) return {};
  try {
    return { cas: Number(parseUint(request.query.get('cas'))) };
  } catch (thrown) {
    throw badRequest(`Error parsing cas value: ${LictorError.from(thrown).message}`);
  }
}

async function health(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value } = await deps.server.call('Operator.AutopilotState', {}, readOptions(request));
  return jsonReply(encodeJson(autopilotHealthJson(value), request.indent), [], value.Healthy ? 200 : UNHEALTHY);
}

async function state(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value } = await deps.server.call('Operator.AutopilotState', {}, readOptions(request));
  return jsonReply(encodeJson(autopilotStateJson(value), request.indent));
}
