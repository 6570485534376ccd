import { type TapFilter, UnknownMethodError } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { jsonReply, metaHeaders, type Reply } from '../../reply/reply.ts';
import { encodeWithLists } from '../../reply/sliced-json.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { refuseNamespace } from '../../request/enterprise.ts';
import { parseIndex } from '../../request/read-options.ts';
import { acl, type Route } from '../../routing/route.ts';

const OUTCOMES = ['allowed', 'denied', 'audited', 'failed', 'trouble'] as const;

/** GET /v1/connect/tap/:service, Lictor's own endpoint: the calls that a service has received after `index`. It does not block. */
export const tapRoutes = [
  { method: 'GET', path: '/v1/connect/tap/', acl: acl.server('service', 'write'), handle: read },
] as const satisfies readonly Route[];

async function read(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const { pathSuffix: destination, token, datacenter } = request;
  if (destination === '') throw badRequest('Missing service name');
  const after = Math.min(Number(parseIndex(request.query.get('index'))), Number.MAX_SAFE_INTEGER);
  const query = { destination, filter: parseFilter(request), after };
  const { value, meta } = await deps.server.call('Tap.Read', query, { token, datacenter }).catch(explainOldServer);
  return jsonReply(await encodeWithLists(value, request.indent), metaHeaders(meta));
}

function parseFilter({ query }: ApiRequest): TapFilter {
  const outcome = OUTCOMES.find((each) => each === query.get('outcome'));
  if (outcome === undefined && query.get('outcome') !== '')
    throw badRequest(`Invalid tap: the outcome must be one of ${OUTCOMES.join(', ')}`);
  const status = query.get('status').toLowerCase();
  return { source: query.get('source'), method: query.get('method'), path: query.get('path'), status, ...(outcome && { outcome }) };
}

function explainOldServer(thrown: unknown): never {
  if (!(thrown instanceof UnknownMethodError)) throw thrown;
  throw badRequest('A server runs a version of Lictor that cannot tap. Upgrade all servers first');
}
