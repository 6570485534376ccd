import { canonicalisePath, compileRegex, type RateLimits, spellRulePath } from '@lictor/mesh/internal';
import type { Clock } from '@lictor/protocol';
import { foldName } from '@lictor/protocol/internal';
import type { LocalReply } from '../http/local-reply.ts';
import { qualifiedNameOf } from '../identity/authenticate.ts';
import { pathOf } from '../http/read-request.ts';
import type { Screen } from './screen.ts';

interface Rate {
  /** 0 means no limit. */
  readonly RequestsPerSecond: number;
  /** 0 means the requests of one second. */
  readonly RequestsMaxBurst: number;
}

export interface Limits extends RateLimits {
  readonly PerSource: Rate;
}

/** Beyond this many source services, the bucket of the oldest one is forgotten. */
const MAX_SOURCES = 10_000;

/**
 * Limits the requests of each source service, and those of the first matching route or else of the instance. A refused request uses up
 * neither limit, so a source that exceeds its own takes nothing from the others. Undefined without limits.
 */
export function limitRate({ InstanceLevel, PerSource }: Limits, clock: Clock): Screen | undefined {
  const instance = InstanceLevel.RequestsPerSecond > 0 ? new TokenBucket(InstanceLevel, 'this instance') : undefined;
  const routes = InstanceLevel.Routes.map((route) => ({ matches: compilePath(route), bucket: new TokenBucket(route, 'this route') }));
  if (instance === undefined && routes.length === 0 && PerSource.RequestsPerSecond === 0) return undefined;
  const sources = new Map<string, TokenBucket>();

  const bucketOfSource = (name: string): TokenBucket => {
    let bucket = sources.get(name);
    if (bucket !== undefined) return bucket;
    if (sources.size >= MAX_SOURCES) sources.delete(sources.keys().next().value ?? '');
    bucket = new TokenBucket(PerSource, 'each source');
    sources.set(name, bucket);
    return bucket;
  };
  const bucketOfPath = (path: string): TokenBucket | undefined => {
    const readings = readingsOf(path);
    return routes.find(({ matches }) => readings.some(matches))?.bucket ?? instance;
  };
  return ({ caller, target }) => {
    const nowMs = clock.monotonic();
    const own = PerSource.RequestsPerSecond > 0 ? bucketOfSource(foldName(caller.peer ? qualifiedNameOf(caller.peer) : '')) : undefined;
    const shared = routes.length > 0 ? bucketOfPath(pathOf(target)) : instance;
    const refusal = own?.refusal(nowMs) ?? shared?.refusal(nowMs);
    if (refusal !== undefined) return refusal;
    own?.take();
    shared?.take();
    return undefined;
  };
}

function compilePath(route: RateLimits['InstanceLevel']['Routes'][number]): (path: string) => boolean {
  const spelled = spellRulePath(route.PathExact + route.PathPrefix);
  if (route.PathExact !== '') return (path) => path === spelled;
  if (route.PathPrefix !== '') return (path) => path.startsWith(spelled);
  const regex = compileRegex(route.PathRegex);
  return (path) => regex.matchesWhole(path);
}

/** Another spelling of a path counts for the same route. */
function readingsOf(path: string): readonly string[] {
  const canonical = canonicalisePath(path);
  return 'refused' in canonical ? [path, spellRulePath(path.replace(/(?:\/|%2f|%5c)+/gi, '/'))] : canonical.readings;
}

class TokenBucket {
  readonly #perSecond: number;
  readonly #capacity: number;
  readonly #reason: string;
  #tokens = 0;
  #filledMs = Number.NEGATIVE_INFINITY;

  constructor({ RequestsPerSecond, RequestsMaxBurst }: Rate, scope: string) {
    this.#perSecond = RequestsPerSecond;
    this.#capacity = Math.max(1, RequestsMaxBurst > 0 ? RequestsMaxBurst : RequestsPerSecond);
    this.#reason = `local_rate_limited: the limit for ${scope} is ${RequestsPerSecond} per second`;
  }

  /** Refills the bucket, and returns the answer when it has no token. */
  refusal(nowMs: number): LocalReply | undefined {
    this.#tokens = Math.min(this.#capacity, this.#tokens + ((nowMs - this.#filledMs) * this.#perSecond) / 1000);
    this.#filledMs = nowMs;
    if (this.#tokens >= 1) return undefined;
    const waitSeconds = Math.ceil((1 - this.#tokens) / this.#perSecond);
    return { status: 429, reason: this.#reason, flags: 'RL', headers: ['retry-after', String(waitSeconds)] };
  }

  take(): void {
    this.#tokens--;
  }
}
