import { mapInSteps, sleep } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { authorizeReport, representedBy, requireAccess, validateTrafficReport, withInstance } from '@lictor/mesh/internal';
import {
  LictorError,
  type ProxySnapshotChange,
  type ProxySnapshotRequest,
  proxySnapshotRequest,
  SNAPSHOT_HEARTBEAT_MS,
  trafficReport,
} from '@lictor/protocol/internal';
import { blankReport } from '../../../proxy-streams/report.ts';
import { SnapshotStream } from '../../../proxy-streams/snapshot-stream.ts';
import { StreamPermissions } from '../../../proxy-streams/stream-permissions.ts';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import * as openApi from '../../openapi/operation.ts';
import { encodeJson } from '../../reply/encode-json.ts';
import { EMPTY_REPLY, type Reply, streamReply, type StreamSink, valueReply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { readJsonBody } from '../../request/json-body.ts';
import { requireThroughout, withPermissions } from '../../routing/authorize.ts';
import { acl, type Route } from '../../routing/route.ts';
import { hiddenHeader, readableItems } from './filtered.ts';

const MAX_BODY_BYTES = 512 * 1024;

const LIST_PROXIES: openApi.Operation = {
  id: 'listProxies',
  summary: "Show the state of the agent's proxies",
  answer: openApi.listOf(openApi.named('ProxyReport')),
};
const FOLLOW_PROXY_SNAPSHOT: openApi.Operation = {
  id: 'followProxySnapshot',
  summary: 'Stream the configuration of a registered proxy, or of a service with its upstreams',
  body: openApi.named('ProxySnapshotRequest'),
  answer: openApi.named('ProxySnapshotChange'),
  streamType: 'application/x-ndjson',
};
const REPORT_TRAFFIC: openApi.Operation = {
  id: 'reportTraffic',
  summary: 'Report the calls to a service',
  body: openApi.named('TrafficReport'),
};

/** Lictor's own endpoints for proxies. That of snapshots sends a line of JSON with the first one, then a line for each change. */
export const agentProxiesRoutes = [
  { method: 'GET', path: '/v1/agent/lictor/proxies', acl: acl.items('service', 'write'), handle: list, openApi: LIST_PROXIES },
  {
    method: 'POST',
    path: '/v1/agent/lictor/proxy-snapshot',
    acl: acl.items('service', 'write'),
    handle: follow,
    openApi: FOLLOW_PROXY_SNAPSHOT,
    streams: true,
    isRead: true,
  },
  {
    method: 'POST',
    path: '/v1/agent/lictor/traffic',
    acl: acl.items('service', 'write'),
    handle: takeReport,
    openApi: REPORT_TRAFFIC,
    isRead: true,
  },
] as const satisfies readonly Route[];

/**
 * GET /v1/agent/lictor/proxies, Lictor's own endpoint. Errors quote a proxy's configuration, so reading its report needs the same
 * permission as running the proxy.
 */
async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const Node = request.config.nodeName;
  const reports = await new SliceQueue(deps.clock).runNow(mapInSteps(Array.from(deps.proxyStreams), (report) => report()));
  const connected = new Set(reports.filter((report) => report.Node === Node).map(({ ProxyID }) => ProxyID));
  for (const proxy of deps.services.list().values()) {
    if (proxy.Kind === '' || connected.has(proxy.ID)) continue;
    reports.push(blankReport({ ProxyID: proxy.ID, Node, Service: representedBy(proxy), Stream: null }));
  }
  const { items, headers } = await readableItems(
    reports,
    (authorizer, { Service }) => authorizer.allows('service', Service, 'write'),
    request,
    deps,
  );
  return valueReply(request, items, [...headers, ...(await hiddenHeader(request, deps, 'service', 'write'))]);
}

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
    // `encodeJson` escapes U+2028 and U+2029, which earlier proxies take for the end of the line.
    await (await opened.promise).send(`${encodeJson(change, false)}\n`);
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

/**
 * POST /v1/agent/lictor/traffic, Lictor's own endpoint, by which a destination reports its callers. It is logged like a read, because it is
 * so frequent.
 */
async function takeReport(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const report = await readJsonBody(request, trafficReport, { limitBytes: MAX_BODY_BYTES, allowUnknownKeys: true });
  validateTrafficReport(report);
  await withPermissions(request, deps, (authorizer) => authorizeReport(authorizer, report));
  const meter = deps.traffic.meterOf(request.token);
  if (meter === undefined) throw new LictorError('rate-limited', 'This agent takes no more traffic reports for now');
  meter.add(withInstance(report, { Node: request.config.nodeName }));
  return EMPTY_REPLY;
}
