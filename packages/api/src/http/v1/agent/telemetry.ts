import { LOG_LEVELS, type LogLevel } from '@lictor/base';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { encodeJson } from '../../reply/encode-json.ts';
import { closed, JSON_TYPE, type Reply, streamReply, valueReply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { acl, type Route } from '../../routing/route.ts';

/** /v1/agent/metrics and /v1/agent/monitor. */
export const agentTelemetryRoutes = [
  { method: 'GET', path: '/v1/agent/metrics', acl: acl.agent('read'), handle: metrics },
  { method: 'GET', path: '/v1/agent/metrics/stream', acl: acl.agent('read'), handle: stream, streams: true },
  { method: 'GET', path: '/v1/agent/monitor', acl: acl.agent('read'), handle: monitor, streams: true },
] as const satisfies readonly Route[];

function metrics(request: ApiRequest, deps: ApiDeps): Reply {
  if (!wantsPrometheus(request)) return valueReply(request, deps.metricsView.json());
  if (request.config.telemetry.prometheusRetentionMs <= 0) {
    const reason = 'Prometheus is not enabled since its retention time is not positive';
    return { status: 200, contentType: JSON_TYPE, headers: ['X-Consul-Reason', reason], body: '' };
  }
  return { status: 200, contentType: 'text/plain; version=0.0.4; charset=utf-8', headers: [], body: deps.metricsView.prometheus() };
}

function wantsPrometheus(request: ApiRequest): boolean {
  if (request.query.get('format') === 'prometheus') return true;
  return request
    .header('accept')
    .split(',')
    .some((part) => {
      const [type = '', parameter = ''] = part.split(';').map((piece) => piece.trim().toLowerCase());
      return type === 'application/openmetrics-text' || (type === 'text/plain' && parameter === 'version=0.4.0');
    });
}

function stream(_request: ApiRequest, deps: ApiDeps): Reply {
  return streamReply(JSON_TYPE, async (sink) => {
    const unsubscribe = deps.metricsView.onInterval((interval) => sink.write(`${encodeJson(interval, true)}\n`));
    await closed(sink);
    unsubscribe();
  });
}

/** GET /v1/agent/monitor: log lines until the client disconnects. */
function monitor(request: ApiRequest, deps: ApiDeps): Reply {
  const level = parseLevel(request.query.get('loglevel'));
  const json = request.query.has('logjson');
  return streamReply(JSON_TYPE, async (sink) => {
    const unsubscribe = deps.logs.subscribe({ level, json }, (line) => sink.write(line.endsWith('\n') ? line : `${line}\n`));
    await closed(sink);
    unsubscribe();
  });
}

function parseLevel(text: string): LogLevel {
  if (text === '') return 'info';
  const lower = text.toLowerCase();
  const level = lower === 'err' ? 'error' : LOG_LEVELS.find((known) => known === lower);
  if (level === undefined) throw badRequest(`Unknown log level: ${text}`);
  return level;
}
