import { sleep } from '@lictor/base';
import { representedBy, requireAccess } from '@lictor/mesh/internal';
import {
  LictorError,
  type ProxySnapshotChange,
  type ProxySnapshotRequest,
  proxySnapshotRequest,
  SNAPSHOT_HEARTBEAT_MS,
} from '@lictor/protocol/internal';
import { SnapshotStream } from '../../../proxy-streams/snapshot-stream.ts';
import { StreamPermissions } from '../../../proxy-streams/stream-permissions.ts';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { type Reply, streamReply, type StreamSink } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { readJsonBody } from '../../request/json-body.ts';
import { requireThroughout } from '../../routing/authorize.ts';
import { acl, type Route } from '../../routing/route.ts';

/** POST /v1/agent/lictor/proxy-snapshot, Lictor's own endpoint: a line of JSON with a proxy's snapshot, then a line for each change. */
export const proxySnapshotRoutes = [
  {
    method: 'POST',
    path: '/v1/agent/lictor/proxy-snapshot',
    acl: acl.items('service', 'write'),
    handle: follow,
    streams: true,
    isRead: true,
  },
] as const satisfies readonly Route[];

/**
 * The headers wait for the first snapshot, so an earlier error gets its HTTP status. A later error ends the stream, and the proxy gets it
 * in the answer to its next request.
 */
async function follow(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const wanted = await readJsonBody(request, proxySnapshotRequest);
  if ((wanted.ProxyID === '') === (wanted.Service === '')) throw badRequest('Exactly one of ProxyID and Service is required');
  const mayRepresent = await requireServiceWrite(wanted, request, deps);

  const first = Promise.withResolvers<void>();
  const opened = Promise.withResolvers<StreamSink>();
  const write = async (change: ProxySnapshotChange): Promise<void> => {
    first.resolve();
    await (await opened.promise).send(`${JSON.stringify(change)}\n`);
  };
  const peer = request.message.socket.remoteAddress ?? '';
  const stream = new SnapshotStream({ node: request.config.nodeName, peer, mayRepresent, write }, deps.clock);
  const options = { token: request.token, signal: request.signal, mayRepresent };
  const following = deps.proxySnapshots.follow(wanted, options, (snapshot) => stream.send(snapshot));
  await Promise.race([first.promise, following]);
  if (request.signal.aborted) throw new LictorError('unavailable', 'agent is shutting down');

  return streamReply('application/x-ndjson', async (sink) => {
    opened.resolve(sink);
    deps.proxyStreams.add(stream.report);
    const ended = new AbortController();
    const beat = async (): Promise<void> => {
      for (;;) await sleep(deps.clock, SNAPSHOT_HEARTBEAT_MS, ended.signal).then(() => sink.send('{}\n'));
    };
    await Promise.race([following, beat()]).catch((error: unknown) => deps.logger.debug('stream of a proxy has ended', { error }));
    ended.abort();
    deps.proxyStreams.delete(stream.report);
  });
}

/**
 * Requires `service:write` for the proxy's service.
 * @returns whether the token may represent a service, for the linked services of a terminating gateway. The stream ends when that changes
 */
async function requireServiceWrite(
  wanted: ProxySnapshotRequest,
  request: ApiRequest,
  deps: ApiDeps,
): Promise<(service: string) => boolean> {
  const permissions = new StreamPermissions();
  await requireThroughout(request, deps, (authorizer) => {
    const registered = deps.services.get(wanted.ProxyID);
    const service = wanted.Service || (registered && representedBy(registered));
    if (service) requireAccess(authorizer, 'service', service, 'write');
    permissions.update(authorizer);
  });
  return permissions.mayRepresent;
}
