import { indexOfEvents } from '@lictor/mesh/internal';
import { firedEvent, schema } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import { badRequest } from '../errors.ts';
import { type Reply, valueReply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { readBody } from '../request/body.ts';
import { parseIndex, parseWait } from '../request/read-options.ts';
import { requireThroughout } from '../routing/authorize.ts';
import { acl, type Route } from '../routing/route.ts';
import { readableItems } from './agent/filtered.ts';

/** /v1/event. The ACL rule depends on each event's name. */
export const eventRoutes = [
  { method: 'PUT', path: '/v1/event/fire/', acl: acl.local('event', 'write', (request) => request.pathSuffix), handle: fire },
  { method: 'GET', path: '/v1/event/list', acl: acl.items('event', 'read'), handle: list },
] as const satisfies readonly Route[];

/** Far above the payload of one gossip message, which the events enforce. Consul had no limit here (CVE-2025-11375). */
const PAYLOAD_MAX_BYTES = 65_536;

const encodeEvent = schema.encoder(schema.completeObject({ ...firedEvent.fields, LTime: schema.integer() }));

async function fire(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { query, pathSuffix: name } = request;
  if (name === '') throw badRequest('Missing name');
  const body = await readBody(request.message, PAYLOAD_MAX_BYTES);
  const wanted = {
    Name: name,
    Payload: body.length === 0 ? null : body,
    NodeFilter: query.get('node'),
    ServiceFilter: query.get('service'),
    TagFilter: query.get('tag'),
  };
  const event = await deps.events.fire(wanted, { token: request.token, datacenter: request.datacenter });
  return valueReply(request, encodeEvent({ ...event, LTime: 0 }));
}

/** The index is computed from the events that the token may read, so that hidden events neither change it nor end the wait. */
async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { maxWaitMs } = parseWait(request);
  const index = parseIndex(request.query.get('index'));
  const name = request.query.get('name') || undefined;
  const deadlineMs = deps.clock.monotonic() + maxWaitMs;
  // Any token may wait, for as long as it exists.
  await requireThroughout(request, deps, () => undefined);
  let isWaitOver = false;
  for (;;) {
    const all = deps.events.list(name);
    const allIndex = deps.events.index(name);
    const { items, headers } = await readableItems(
      all,
      (authorizer, event) => authorizer.allows('event', event.Name, 'read'),
      request,
      deps,
    );
    const shownIndex = items.length === all.length ? allIndex : indexOfEvents(items);
    const restMs = deadlineMs - deps.clock.monotonic();
    if (shownIndex !== index || restMs <= 0 || isWaitOver) {
      return valueReply(request, items.map(encodeEvent), ['X-Consul-Index', String(shownIndex), ...headers]);
    }
    await deps.events.waitForChange(allIndex, restMs, name, request.signal);
    isWaitOver = deps.events.index(name) === allIndex;
  }
}
