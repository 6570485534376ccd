import { evaluateIntention, type ExplainedDecision, parseRequestSketch, splitDefaultRule } from '@lictor/mesh/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { encodeJson } from '../../reply/encode-json.ts';
import { jsonReply, type Reply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { refuseNamespace } from '../../request/enterprise.ts';
import { readOptions } from '../../request/read-options.ts';
import { acl, type Route } from '../../routing/route.ts';
import { defaultPolicy } from '../agent/authorize.ts';
import { sourceAndDestination } from './intention-names.ts';

/** GET /v1/connect/intentions/explain, Lictor's own endpoint: the decision for a source and a destination, with the rule that made it. */
export const explainRoutes = [
  { method: 'GET', path: '/v1/connect/intentions/explain', acl: acl.server('intention', 'read'), handle: explain },
] as const satisfies readonly Route[];

async function explain(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  refuseNamespace(request);
  const { source, destination } = sourceAndDestination(request, { notEmpty: true, peers: true });
  const { query } = request;
  const asked = parseRequestSketch({ method: query.get('method'), path: query.get('path'), header: query.all('header') });
  if (typeof asked === 'string') throw badRequest(asked);
  const { value } = await deps.server.call('Intention.Match', { by: 'destination', names: [destination.name], withDefault: true }, options);
  const own = defaultPolicy(request.config);
  const { intentions, audit, defaultVerdict = own.defaultVerdict } = splitDefaultRule(value[0] ?? []);
  const decision = evaluateIntention({
    source: source.peer === '' ? { name: source.name } : { name: source.name, peer: source.peer },
    destination: destination.name,
    intentions,
    audit,
    ...(defaultVerdict === own.defaultVerdict ? own : { defaultVerdict }),
    ...(asked !== undefined && { request: asked }),
  });
  const explained: ExplainedDecision = { ...decision, defaultVerdict, ...(audit !== undefined && { audit }) };
  return jsonReply(encodeJson(explained, request.indent));
}
