import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Permit } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { assert, LictorError } from '@lictor/protocol/internal';
import { Admission } from './admission.ts';
import type { BlockingRequests } from './blocking-requests.ts';
import { createRouteCounters, type RouteCounters } from './catalog-counters.ts';
import type { ApiDeps } from './deps.ts';
import { ReplyHeadersError } from './errors.ts';
import type { RequestMessage, Responder } from './exchange.ts';
import { HttpResponseCache, type ReplyRecording } from './response-cache.ts';
import { Answer } from './reply/answer.ts';
import { encodeReply } from './reply/encode-reply.ts';
import { NodeResponder, refuseUpload } from './reply/node-responder.ts';
import { type HeaderList, JSON_TYPE, type Reply, textReply } from './reply/reply.ts';
import { sendStream } from './reply/send-stream.ts';
import type { LongBody } from './reply/sliced-json.ts';
import { describeForAudit, type LoggedRequest, RequestLog } from './request-log.ts';
import { ApiRequest, type RequestScope } from './request/api-request.ts';
import { APPLIED_INDEX_HEADER } from './request/read-options.ts';
import { isPrintablePath, parseQueryString, parseTarget, type RequestTarget } from './request/target.ts';
import { ResponseScheduler } from './response-scheduler.ts';
import { accessCheck, requireThroughout, watchAccess, withPermissions } from './routing/authorize.ts';
import { isHostAllowed } from './routing/browser-guards.ts';
import { denialReply, isAclDenial } from './routing/denial-reply.ts';
import type { Route } from './routing/route.ts';
import { type Endpoint, isCleanPath, KV_PATH, Router } from './routing/router.ts';
import { isWatchable } from './routing/watchable.ts';
import { foreignWriteError, isSafeMethod, refuseLeadingSlash } from './routing/write-access.ts';
import { type NonApiDeps, serveNonApi } from './serve-non-api.ts';
import { createHttpSettings, type HttpSettings, NOSNIFF } from './settings.ts';
import { createUiHandler } from './ui/handler.ts';

/** Takes a request from its URL to its answer: finds the route, applies the rules that all endpoints share, and answers errors. */
export class Dispatcher {
  readonly #deps: ApiDeps;
  readonly #router: Router;
  readonly #blocking: BlockingRequests;
  readonly #log: RequestLog;
  readonly #scheduler: ResponseScheduler;
  readonly #admission: Admission;
  readonly #cache: HttpResponseCache;
  readonly #counters: ReadonlyMap<Route | undefined, RouteCounters>;
  readonly #nonApi: NonApiDeps;
  /** The responders of requests outside the API, whose handlers know only the response. */
  readonly #responders = new WeakMap<ServerResponse, Responder>();
  #settings: HttpSettings;

  constructor(deps: ApiDeps, routes: readonly Route[], blocking: BlockingRequests) {
    this.#deps = deps;
    this.#router = new Router(routes);
    this.#blocking = blocking;
    this.#log = new RequestLog(deps.logger);
    this.#scheduler = new ResponseScheduler(new SliceQueue(deps.clock));
    this.#admission = new Admission(deps);
    this.#cache = new HttpResponseCache(deps);
    this.#counters = createRouteCounters(routes, () => deps.config().nodeName, deps.metrics);
    this.#nonApi = {
      isPrefix: (path) => this.#router.isPrefixWithoutSlash(path),
      webHandler: deps.webHandler,
      uiHandler: createUiHandler({
        routes,
        config: () => deps.config(),
        clock: deps.clock,
        logger: deps.logger,
        read: (message, url, signal) => this.#read(message, url, signal),
        signalFor: (response) => blocking.signalFor(this.#responders.get(response)!),
      }),
      isStopping: () => blocking.isStopping,
    };
    this.#settings = createHttpSettings(deps.config(), deps.logger);
  }

  /** Serves a request of `node:http`. It never throws, because an uncaught error would end the process. */
  handle(message: IncomingMessage, response: ServerResponse): void {
    const responder = new NodeResponder(response);
    if (!this.serveApi(message, responder)) this.serveOther(message, response, responder);
  }

  /**
   * Serves a request for an endpoint of the API. It never throws.
   * @returns false, without any effect, for other requests, and for a stream that the responder cannot send
   */
  serveApi(message: RequestMessage, responder: Responder): boolean {
    return this.#guarded(responder, () => this.#serveApi(message, responder)) ?? true;
  }

  /** Serves a request that `serveApi` has declined. It never throws. */
  serveOther(message: IncomingMessage, response: ServerResponse, responder: Responder): void {
    this.#responders.set(response, responder);
    this.#guarded(responder, () => this.#serveOther(message, response));
  }

  #countCacheHit(endpoint: Endpoint): void {
    this.#counters.get(endpoint.routes.get('GET'))?.countCacheHit();
  }

  #guarded<Result>(connection: { destroy(): void }, serve: () => Result): Result | undefined {
    try {
      return serve();
    } catch (error) {
      this.#deps.logger.error('Request could not be dispatched', { error });
      connection.destroy();
      return undefined;
    }
  }

  #serveApi(message: RequestMessage, responder: Responder): boolean {
    const { method = '', url = '' } = message;
    const startedMs = this.#deps.clock.monotonic();
    const settings = this.#currentSettings();
    const isDirect = responder.openStream === undefined;
    if (settings.hasOwnDate && isDirect) return false;
    if (!isHostAllowed(message, settings.config.http.allowedHosts)) return false;
    const cached = method === 'GET' ? this.#cache.find(message) : undefined;
    if (cached !== undefined) {
      responder.send(cached.answer, this.#blocking.isStopping);
      this.#countCacheHit(cached.endpoint);
      this.#finish(cached.endpoint, { message, method, target: cached.target }, startedMs);
      return true;
    }
    const target = parseTarget(url);
    const endpoint = target !== undefined && this.#isAllowed(target) ? this.#find(target, method) : undefined;
    if (target === undefined || endpoint === undefined) return false;
    if (endpoint.routes.get(method)?.streams === true && isDirect) return false;
    const query = parseQueryString(target.rawQuery);
    if (query === undefined) {
      responder.send(
        new Answer(500, [...settings.baseHeaders, 'Content-Type', 'text/plain; charset=utf-8', 'Content-Length', '0'], ''),
        false,
      );
      return true;
    }
    const scope: RequestScope = {
      createSignal: () => this.#signalFor(request, responder),
      defaultToken: () => this.#deps.tokens.get('default'),
    };
    const request = new ApiRequest(message, target, suffixOf(endpoint, target), query, settings.config, scope);
    if (query.has('token')) this.#log.tokenInQuery(request);
    void this.#answer(endpoint, request, responder, settings, startedMs);
    return true;
  }

  #serveOther(message: IncomingMessage, response: ServerResponse): void {
    const target = parseTarget(message.url ?? '');
    if (target === undefined) {
      response.shouldKeepAlive = false;
      response.writeHead(400, [...NOSNIFF, 'Content-Type', 'text/plain; charset=utf-8']).end('400 Bad Request');
    } else if (!isHostAllowed(message, this.#deps.config().http.allowedHosts)) {
      response.writeHead(403, [...NOSNIFF, 'Content-Type', 'text/plain; charset=utf-8']).end('Host is not in http_config.allowed_hosts');
    } else if (this.#isAllowed(target)) {
      serveNonApi(message, response, target, this.#currentSettings(), this.#nonApi);
    } else {
      response.writeHead(400, [...NOSNIFF, 'Content-Length', '0']).end();
    }
  }

  #isAllowed({ path }: RequestTarget): boolean {
    return isPrintablePath(path) || this.#deps.config().http.allowsUnprintablePaths;
  }

  #currentSettings(): HttpSettings {
    const config = this.#deps.config();
    if (config !== this.#settings.config) {
      this.#settings = createHttpSettings(config, this.#deps.logger);
      this.#cache.clear();
    }
    return this.#settings;
  }

  /**
   * Go's ServeMux redirects an unclean path (`//`, `/./`, `/../`) to the clean one, and clients repeat the request there: a write to the
   * key `a//b` would replace the key `a/b`. Paths below a prefix are therefore taken as sent, for keys and for every write.
   */
  #find(target: RequestTarget, method: string): Endpoint | undefined {
    const endpoint = this.#router.find(target.routePath);
    if (isCleanPath(target.escapedPath)) return endpoint;
    const isTakenAsSent = endpoint?.path === KV_PATH || !isSafeMethod(method);
    return endpoint?.path.endsWith('/') === true && isTakenAsSent ? endpoint : undefined;
  }

  /**
   * Answers a GET of `url` with the token of `message`, under the same rules as a direct request. The UI's event stream repeats these
   * reads, so only the audit log has them.
   */
  async #read(message: IncomingMessage, url: string, signal: AbortSignal): Promise<Reply> {
    const target = parseTarget(url);
    const query = target && parseQueryString(target.rawQuery);
    if (target === undefined || query === undefined || !this.#isAllowed(target)) return textReply(400, 'Invalid URL');
    const endpoint = this.#find(target, 'GET');
    const route = endpoint?.routes.get('GET');
    if (endpoint === undefined || route === undefined || !isWatchable(route)) return textReply(400, 'This path cannot be watched');
    const settings = this.#currentSettings();
    let unwatch: (() => void) | undefined;
    const request: ApiRequest = new ApiRequest(message, target, suffixOf(endpoint, target), query, settings.config, {
      createSignal: () => this.#untilRefused(request, signal, (end) => (unwatch = end)),
      defaultToken: () => this.#deps.tokens.get('default'),
      isCompact: true,
    });
    const audited = this.#deps.audit?.begin(describeForAudit(request));
    try {
      const reply = await this.#replyTo(endpoint, request, settings);
      audited?.complete({ status: String(reply.status) });
      return reply.longBody === undefined ? reply : { ...reply, body: await reply.longBody.encode() };
    } catch (thrown) {
      const error = request.refusal ?? LictorError.from(thrown);
      audited?.complete({ status: String(statusOf(error)), error });
      return errorReply(error, request);
    } finally {
      unwatch?.();
    }
  }

  #signalFor(request: ApiRequest, responder: Responder): AbortSignal {
    // The client may have left while its token was resolved.
    if (responder.isGone) return AbortSignal.abort();
    return this.#untilRefused(request, this.#blocking.signalFor(responder), (unwatch) => responder.onEnd(unwatch));
  }

  /** Makes the signal also abort when the token loses its access. `atEnd` gets the function to call when the request is over. */
  #untilRefused(request: ApiRequest, signal: AbortSignal, atEnd: (unwatch: () => void) => void): AbortSignal {
    if (request.accessCheck === undefined) return signal;
    const refused = new AbortController();
    const unwatch = watchAccess(request, this.#deps, request.accessCheck, (error) => {
      request.refusal = error;
      refused.abort(error);
    });
    atEnd(unwatch);
    return AbortSignal.any([signal, refused.signal]);
  }

  async #answer(endpoint: Endpoint, request: ApiRequest, responder: Responder, settings: HttpSettings, startedMs: number): Promise<void> {
    const audited = this.#deps.audit?.begin(describeForAudit(request));
    let status = 0;
    let failure: LictorError | undefined;
    let permit: Permit | undefined;
    try {
      if (audited !== undefined && !isSafeMethod(request.method)) await audited.identified;
      const route = endpoint.routes.get(request.method);
      const isPureRead = audited === undefined && route?.read !== undefined;
      const confirming = isPureRead ? this.#cache.confirm(request) : undefined;
      const confirmed = confirming && (await confirming);
      if (confirmed !== undefined) {
        this.#countCacheHit(endpoint);
        if (!responder.isGone) responder.send(confirmed.answer, this.#blocking.isStopping);
        return;
      }
      if (route !== undefined && route.method !== 'GET') {
        const admitting = this.#admission.write(request);
        permit = admitting instanceof Promise ? await admitting : admitting;
      }
      const recording = isPureRead ? this.#cache.begin(endpoint, request) : undefined;
      const replying = this.#replyTo(endpoint, request, settings, recording);
      const reply = await (this.#counters.get(route)?.count(replying) ?? replying);
      status = reply.status;
      if (responder.isGone) return;
      if (reply.stream !== undefined) {
        const open = (headers: HeaderList) => {
          assert(responder.openStream !== undefined, `${endpoint.path} streams, and its route does not say so`);
          return responder.openStream(status, [...settings.baseHeaders, ...headers], this.#blocking.isStopping);
        };
        return await sendStream(open, request, reply, reply.stream);
      }
      if (reply.longBody !== undefined) return await this.#sendLong(reply, reply.longBody, request, responder, settings, recording);
      const encoding = encodeReply(settings.baseHeaders, request, reply);
      const answer = encoding instanceof Promise ? await encoding : encoding;
      recording?.store(answer);
      responder.send(answer, this.#blocking.isStopping);
    } catch (thrown) {
      failure = request.refusal ?? LictorError.from(thrown);
      status = statusOf(failure);
      await this.#answerError(failure, request, responder, settings).catch(() => responder.destroy());
    } finally {
      permit?.release();
      audited?.complete({ status: String(status), error: failure, appliedIndex: request.appliedIndex });
      this.#finish(endpoint, request, startedMs);
    }
  }

  async #sendLong(
    reply: Reply,
    body: LongBody,
    request: ApiRequest,
    responder: Responder,
    { baseHeaders }: HttpSettings,
    recording: ReplyRecording | undefined,
  ): Promise<void> {
    const permit = await this.#admission.longAnswer(request, body, responder);
    if (!body.hasBegun) return;
    try {
      const answer = await encodeReply(baseHeaders, request, { ...reply, body: await body.encode() });
      recording?.store(answer);
      permit?.resize(answer.body.length);
      await responder.sendLong(answer, this.#blocking.isStopping);
    } finally {
      permit?.release();
    }
  }

  /** Measures and logs a request. */
  #finish(endpoint: Endpoint, request: LoggedRequest, startedMs: number): void {
    const { method } = request;
    const tookMs = this.#deps.clock.monotonic() - startedMs;
    const labels = endpoint.labels.get(method);
    if (labels !== undefined) this.#deps.metrics.addSample('api.http', tookMs, labels);
    this.#log.finished(request, tookMs, method === 'GET' || endpoint.routes.get(method)?.isRead === true);
  }

  async #replyTo(endpoint: Endpoint, request: ApiRequest, settings: HttpSettings, recording?: ReplyRecording): Promise<Reply> {
    const blocked = settings.config.http.blockEndpoints.some((prefix) => request.target.path.startsWith(prefix));
    if (blocked) throw new LictorError('permission-denied', 'Endpoint is blocked by agent configuration');
    const route = endpoint.routes.get(request.method);
    if (route === undefined || endpoint.methodsOf?.(request.pathSuffix).includes(route.method) === false) {
      return withoutRoute(endpoint, request);
    }
    const refused = foreignWriteError(request.message, settings);
    if (refused !== undefined) throw refused;
    refuseLeadingSlash(endpoint.path, request);
    if (route.acl.by === 'agent' && settings.config.aclEnabled) {
      const { resource, access, segment } = route.acl;
      const check = accessCheck(resource, access, () => segment(request, this.#deps));
      await requireThroughout(request, this.#deps, check);
    }
    const { server, cache } = this.#deps;
    const recorded = recording && route.read?.(request, { server: recording.reads.server(server), cache: recording.reads.cache(cache) });
    const reply = withAppliedIndex(await (recorded ?? route.handle(request, this.#deps)), request);
    if (request.hasWaited) {
      await this.#scheduler.turn();
      if (request.refusal !== undefined) throw request.refusal;
      if (request.accessCheck !== undefined) await withPermissions(request, this.#deps, request.accessCheck);
    }
    return reply;
  }

  async #answerError(error: LictorError, request: ApiRequest, responder: Responder, { baseHeaders }: HttpSettings): Promise<void> {
    this.#log.failed(request, error);
    const reply = errorReply(error, request);
    const response = responder instanceof NodeResponder ? responder.response : undefined;
    if (responder.isGone || responder.hasSentHeaders === true) responder.destroy();
    else if ((error.code === 'too-large' || error.code === 'rate-limited') && response?.req.complete === false)
      refuseUpload(response, baseHeaders, reply);
    else responder.send(await encodeReply(baseHeaders, request, reply), this.#blocking.isStopping);
  }
}

function suffixOf({ path }: Endpoint, target: RequestTarget): string {
  return path.endsWith('/') ? target.path.slice(path.length) : '';
}

function errorReply(error: LictorError, request: ApiRequest): Reply {
  const headers = error instanceof ReplyHeadersError ? error.headers : [];
  if (isAclDenial(error)) return denialReply(error, request, headers);
  const status = statusOf(error);
  return textReply(status, error.message, status === 429 || status === 503 ? [...headers, 'Retry-After', '1'] : headers);
}

function statusOf(error: LictorError): number {
  if (isAclDenial(error)) return 403;
  return error.code === 'cancelled' ? 500 : error.httpStatus;
}

function withAppliedIndex(reply: Reply, { appliedIndex }: ApiRequest): Reply {
  return appliedIndex === 0 ? reply : { ...reply, headers: [...reply.headers, APPLIED_INDEX_HEADER, String(appliedIndex)] };
}

function withoutRoute(endpoint: Endpoint, request: ApiRequest): Reply {
  const own = endpoint.methodsOf?.(request.pathSuffix).join(',');
  if (request.method === 'OPTIONS') {
    return { status: 200, contentType: JSON_TYPE, headers: ['Allow', own === undefined ? endpoint.allow : `OPTIONS,${own}`], body: '' };
  }
  return textReply(405, `method ${request.method} not allowed`, ['Allow', own ?? endpoint.allow]);
}
