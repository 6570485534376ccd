import type { IncomingMessage } from 'node:http';
import { requestOutside } from '@lictor/base/system';
import type { MetricsProxyConfig } from '@lictor/config/internal';
import { requireAccessBelow } from '@lictor/mesh/internal';
import { tlsOptionsForUrl } from '@lictor/pki/internal';
import { LictorError } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { JSON_TYPE, type Reply, textReply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { readBody } from '../../request/body.ts';
import { requireThroughout } from '../../routing/authorize.ts';
import { acl, type Route } from '../../routing/route.ts';

const MAX_ANSWER_BYTES = 8 * 1024 * 1024;
const TIMEOUT_MS = 30_000;

/**
 * GET /v1/internal/ui/metrics-proxy/:path asks the backend of `ui_config.metrics_proxy`.
 *
 * 1. Host and path come from the configuration. The caller only chooses among the allowed paths, so no spelling leads to another one.
 * 2. The backend gets neither the caller's headers nor its token.
 * 3. The caller gets the status and the body, as JSON or plain text: no redirect, cookie or page of the backend acts in the UI's origin.
 */
export const metricsProxyRoutes = [
  { method: 'GET', path: '/v1/internal/ui/metrics-proxy/', acl: acl.items('service', 'read'), handle: forward },
] as const satisfies readonly Route[];

async function forward(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { enabled, metricsProxy } = request.config.ui;
  if (!enabled) throw new LictorError('not-found', 'UI is not enabled');
  if (metricsProxy === null) throw new LictorError('not-found', 'Metrics proxy is not enabled');
  await requireThroughout(request, deps, (authorizer) => {
    requireAccessBelow(authorizer, 'node', '', 'read');
    requireAccessBelow(authorizer, 'service', '', 'read');
  });
  const url = backendUrl(metricsProxy, request);
  const headers = Object.fromEntries(metricsProxy.headers.map(({ name, value }) => [name, value.reveal()]));
  const outgoing = requestOutside(url, { ...(await tlsOptionsForUrl(url)), headers, signal: request.signal });
  const deadline = deps.clock.setTimer(TIMEOUT_MS, () => outgoing.destroy(new Error('the backend took too long')));
  try {
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      outgoing.on('response', resolve).on('error', reject);
      outgoing.on('close', () => reject(new Error('the backend closed the connection'))).end();
    });
    const { statusCode: status = 0 } = answer;
    if (status < 200 || (status >= 300 && status < 400)) throw new Error(`the backend answered with status ${status}`);
    const body = await readBody(answer, MAX_ANSWER_BYTES, () => `the answer is longer than ${MAX_ANSWER_BYTES} bytes`);
    const isJson = answer.headers['content-type']?.startsWith(JSON_TYPE) === true;
    return { ...textReply(status, ''), body, ...(isJson && { contentType: JSON_TYPE }) };
  } catch (error) {
    if (!request.signal.aborted) deps.logger.warn('Request to the metrics backend failed', { error });
    return textReply(502, "The metrics backend gave no usable answer. The agent's log has the reason");
  } finally {
    deadline.cancel();
    outgoing.destroy();
  }
}

/** Consul's manual says that allowed paths follow the base URL, and its code that they include its path. Both forms are accepted. */
function backendUrl({ baseUrl, pathAllowlist }: MetricsProxyConfig, { pathSuffix, target }: ApiRequest): URL {
  const url = new URL(baseUrl.reveal());
  const path = `${url.pathname.replace(/\/$/, '')}/${pathSuffix}`;
  if (!pathAllowlist.includes(path) && !pathAllowlist.includes(`/${pathSuffix}`)) {
    throw new LictorError('permission-denied', 'The path is not in ui_config.metrics_proxy.path_allowlist');
  }
  url.pathname = path;
  url.search = target.rawQuery;
  url.searchParams.delete('token');
  return url;
}
