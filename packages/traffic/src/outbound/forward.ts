import { backoffMs, type Timer } from '@lictor/base';
import type { ChainTarget } from '@lictor/protocol/internal';
import type { BodySink, HttpFailure, HttpHandler, HttpLayer, HttpRequest, ResponseSink } from '../http/exchange.ts';
import type { HeaderList } from '../http/headers.ts';
import { failureReply, type LocalReply, replyLocally } from '../http/local-reply.ts';
import { Attempt, type AttemptOwner } from './attempt.ts';
import { BodyBuffer } from './body-buffer.ts';
import { type Cluster, EMPTY_WAIT_MS, type HostChoice } from './cluster.ts';
import type { Host } from './host.ts';
import { isSafeToRetry, MAX_SAFE_RETRIES, RETRY_BACKOFF, retryBudget, type RetryPolicy } from './retry-policy.ts';

/** A request is no longer retried once more than this many bytes of its body have been sent. */
const MAX_REPLAY_BYTES = 256 * 1024;

/** Returns the last handler of a route. It queues a request while the cluster is busy, picks a host, and retries by the policy. */
export function forwardTo(cluster: Cluster, policy: RetryPolicy): HttpHandler {
  return (request, response) => {
    const forwarding = new Forwarding(cluster, policy, request, response);
    forwarding.start();
    return forwarding;
  };
}

/** Notes the cluster's primary target before a host is chosen, so that the format variables in request headers can read it. */
export function noteTargetLayer(cluster: Cluster): HttpLayer {
  return (next) => (request, response) => {
    noteTarget(request, cluster, cluster.config.primary);
    return next(request, response);
  };
}

function noteTarget({ notes }: HttpRequest, cluster: Cluster, target: ChainTarget): void {
  notes.cluster = cluster.config.namePrefix + (target.Name ?? target.ID);
  notes.service = target.Service;
  notes.subset = target.ServiceSubset ?? '';
  notes.datacenter = target.Datacenter ?? '';
}

class Forwarding implements BodySink, AttemptOwner {
  readonly #cluster: Cluster;
  readonly #policy: RetryPolicy;
  readonly #request: HttpRequest;
  readonly #response: ResponseSink;
  /** The attempt in progress. Undefined while the request waits in the queue or for a retry. */
  #attempt: Attempt | undefined;
  #body: BodyBuffer | undefined;
  /** Whether the request is committed, which means that no further attempt will be made. */
  #isCommitted = false;
  #tried: Host[] | undefined;
  #safeRetries = 0;
  #policyRetries = 0;
  #timer: Timer | undefined;
  #waiter: (() => void) | undefined;

  constructor(cluster: Cluster, policy: RetryPolicy, request: HttpRequest, response: ResponseSink) {
    this.#cluster = cluster;
    this.#policy = policy;
    this.#request = request;
    this.#response = response;
    if (request.hasBody) this.#body = new BodyBuffer();
  }

  start(): void {
    const cluster = this.#cluster;
    if (cluster.isReady && cluster.waiting.isEmpty) this.#send();
    else this.#wait();
  }

  write(chunk: Buffer): boolean {
    const attempt = this.#attempt;
    if (attempt !== undefined && (this.#body?.size ?? 0) + chunk.length > MAX_REPLAY_BYTES) this.#commit();
    this.#body?.write(chunk);
    return attempt === undefined ? this.#isCommitted : attempt.sink.write(chunk);
  }

  end(trailers?: HeaderList): void {
    this.#body?.end(trailers);
    this.#attempt?.endRequest(trailers);
  }

  resume(): void {
    this.#attempt?.sink.resume();
  }

  abort(failure: HttpFailure): void {
    this.#commit();
    this.#attempt?.cancel(failure);
  }

  accepts(status: number, headers: HeaderList, { host }: HostChoice): boolean {
    const retries = !this.#isCommitted && this.#policy.coversResponse(status, headers) && this.#takePolicyRetry();
    if (retries) this.#retry(host);
    else this.#commit();
    return !retries;
  }

  failed(failure: HttpFailure, { host }: HostChoice): void {
    if (this.#isCommitted) this.#reply(failureReply(failure));
    else if (isSafeToRetry(failure, this.#request.method) && this.#safeRetries++ < MAX_SAFE_RETRIES) this.#retry(host);
    else if (this.#policy.coversFailure(failure) && this.#takePolicyRetry()) this.#retry(host);
    else this.#reply(failureReply(failure));
  }

  #wait(): void {
    const cluster = this.#cluster;
    noteTarget(this.#request, cluster, cluster.config.primary);
    this.#waiter = () => this.#send();
    if (cluster.waiting.add(this.#waiter, cluster.config.maxPending)) this.#failWhenEmpty();
    else this.#overflow('max_pending_requests');
  }

  /**
   * Fails a waiting request when the cluster has no hosts. The check repeats, because the last host may leave while the request is queued.
   */
  #failWhenEmpty(): void {
    this.#timer = this.#cluster.deps.clock.setTimer(EMPTY_WAIT_MS, () => {
      if (this.#cluster.isEmpty) this.#send();
      else this.#failWhenEmpty();
    });
  }

  #send(): void {
    const cluster = this.#cluster;
    const { notes } = this.#request;
    this.#timer?.cancel();
    const choice = cluster.pick(notes.hash, this.#tried);
    noteTarget(this.#request, cluster, choice?.target ?? cluster.config.primary);
    const refusal = cluster.deps.transport.refusal();
    if (refusal !== undefined) return this.#reply({ status: 503, reason: refusal, flags: 'UF' });
    if (choice === undefined) return this.#reply({ status: 503, reason: cluster.config.emptyReason, flags: 'UH' });
    const { maxActive, maxConnections } = cluster.config;
    // The request waits again when another thread has just taken the free connection.
    if (!cluster.tryStart(choice.host, Math.min(maxActive, maxConnections)))
      return maxActive < maxConnections ? this.#overflow('max_concurrent_requests') : this.#wait();
    notes.upstreamAddress = choice.host.address;
    // A synchronous response commits the request and clears `#body`, which this attempt still has to replay.
    const body = this.#body;
    const attempt = new Attempt(this, cluster, choice, this.#response);
    this.#attempt = attempt;
    attempt.send(this.#request);
    if (body?.replay(attempt.sink) === true) attempt.resume();
  }

  /**
   * Returns whether the policy and the retry budget allow a retry. A request holds one unit of the budget from its first retry until it is
   * committed.
   */
  #takePolicyRetry(): boolean {
    const cluster = this.#cluster;
    const isFirst = this.#policyRetries === 0;
    const isExhausted = this.#policyRetries >= this.#policy.maxRetries;
    if (isExhausted || (isFirst && !cluster.retrying.tryAdd(retryBudget(cluster.active.total)))) {
      this.#request.notes.flags = isExhausted ? 'URX' : 'UO';
      return false;
    }
    this.#policyRetries++;
    return true;
  }

  #retry(failed: Host): void {
    const { clock, random } = this.#cluster.deps;
    this.#attempt = undefined;
    this.#tried = [...(this.#tried ?? []), failed];
    this.#timer = clock.setTimer(backoffMs(RETRY_BACKOFF, ++this.#request.notes.retries, random), () => this.start());
  }

  #overflow(limit: string): void {
    this.#reply(failureReply({ kind: 'overflow', reason: `upstream overflow: ${limit} is reached` }));
  }

  #reply(reply: LocalReply): void {
    this.#commit();
    this.#attempt = undefined;
    replyLocally(this.#request, this.#response, reply);
  }

  #commit(): void {
    if (this.#isCommitted) return;
    this.#isCommitted = true;
    this.#body = undefined;
    this.#timer?.cancel();
    if (this.#waiter !== undefined) this.#cluster.waiting.delete(this.#waiter);
    if (this.#policyRetries > 0) this.#cluster.retrying.add(-1);
  }
}
