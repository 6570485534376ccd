import { type Clock, FULL_BUCKET, TokenBucket } from '@lictor/base';
import { canonicalisePath, compileRegex, type RateLimits, spellRulePath } from '@lictor/mesh/internal';
import { foldName } from '@lictor/protocol/internal';
import type { Counter, Counters } from '../counters/counter.ts';
import type { LocalReply, RequestFilter } from '../http/local-reply.ts';
import { pathOf } from '../http/read-request.ts';
import { qualifiedNameOf } from '../identity/authenticate.ts';

interface Rate {
  /** The sustained rate. 0 means no limit. */
  readonly RequestsPerSecond: number;
  /** The size of the token bucket. 0 means one second's worth of requests. */
  readonly RequestsMaxBurst: number;
}

export interface InboundLimits extends RateLimits {
  readonly PerSource: Rate;
}

/** The most source services that have a token bucket. Beyond that, the oldest bucket is dropped. */
const MAX_SOURCES = 10_000;

/**
 * Returns a filter that applies two rate limits: that of the source service, and that of the first matching route or else of the instance.
 * A refused request counts towards neither, so a source that exceeds its own limit takes nothing from other sources. Returns undefined when
 * no limit is configured.
 */
export function limitRate({ InstanceLevel, PerSource }: InboundLimits, clock: Clock, counters: Counters): RequestFilter | undefined {
  const limitOf = (key: string, rate: Rate, scope: string): RequestLimit => new RequestLimit(rate, scope, counters.open(key, FULL_BUCKET));
  const instance = InstanceLevel.RequestsPerSecond > 0 ? limitOf('instance', InstanceLevel, 'this instance') : undefined;
  const routes = InstanceLevel.Routes.map((route, at) => ({
    matches: compilePath(route),
    limit: limitOf(`route ${at}`, route, 'this route'),
  }));
  if (instance === undefined && routes.length === 0 && PerSource.RequestsPerSecond === 0) return undefined;
  const sources = new Map<string, RequestLimit>();
  const lock = counters.open('lock');

  const limitOfSource = (name: string): RequestLimit => {
    let limit = sources.get(name);
    if (limit !== undefined) return limit;
    if (sources.size >= MAX_SOURCES) sources.delete(sources.keys().next().value ?? '');
    limit = limitOf(`source ${name}`, PerSource, 'each source');
    sources.set(name, limit);
    return limit;
  };
  const limitOfPath = (path: string): RequestLimit | undefined => {
    const readings = readingsOf(path);
    return routes.find(({ matches }) => readings.some(matches))?.limit ?? instance;
  };
  return ({ caller, target }) => {
    const own = PerSource.RequestsPerSecond > 0 ? limitOfSource(foldName(caller.peer ? qualifiedNameOf(caller.peer) : '')) : undefined;
    const shared = routes.length > 0 ? limitOfPath(pathOf(target)) : instance;
    return lock.locked(() => {
      const nowMs = clock.monotonic();
      const refusal = own?.refusal(nowMs) ?? shared?.refusal(nowMs);
      if (refusal !== undefined) return refusal;
      own?.bucket.take(nowMs);
      shared?.bucket.take(nowMs);
      return undefined;
    });
  };
}

function compilePath(route: RateLimits['InstanceLevel']['Routes'][number]): (path: string) => boolean {
  const spelled = spellRulePath(route.PathExact + route.PathPrefix);
  if (route.PathExact !== '') return (path) => path === spelled;
  if (route.PathPrefix !== '') return (path) => path.startsWith(spelled);
  const regex = compileRegex(route.PathRegex);
  return (path) => regex.matchesWhole(path);
}

/** Returns every way in which a server may read a path, so that another spelling cannot escape a route's limit. */
function readingsOf(path: string): readonly string[] {
  const canonical = canonicalisePath(path);
  return 'refused' in canonical ? [path, spellRulePath(path.replace(/(?:\/|%2f|%5c)+/gi, '/'))] : canonical.readings;
}

/** One token bucket, with the reply for the requests that exceed it. */
class RequestLimit {
  /** Holds the bucket's level, whose memory is reused once the counter has been collected. */
  readonly counter: Counter;
  readonly bucket: TokenBucket;
  readonly #reason: string;

  constructor({ RequestsPerSecond: perSecond, RequestsMaxBurst }: Rate, scope: string, counter: Counter) {
    this.counter = counter;
    this.bucket = new TokenBucket({ perSecond, burst: Math.max(1, RequestsMaxBurst > 0 ? RequestsMaxBurst : perSecond) }, counter.values);
    this.#reason = `local_rate_limited: the limit for ${scope} is ${perSecond} per second`;
  }

  /** Returns the reply when the limit is reached. It takes no token from the bucket. */
  refusal(nowMs: number): LocalReply | undefined {
    const waitMs = this.bucket.waitMs(nowMs);
    if (waitMs === 0) return undefined;
    return { status: 429, reason: this.#reason, flags: 'RL', headers: ['retry-after', String(Math.ceil(waitMs / 1000))] };
  }
}
