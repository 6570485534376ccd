import type { Clock, Random } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import { isTokenNotFound } from '@lictor/mesh/internal';
import {
  type CallOptions,
  LictorError,
  type ReadMethod,
  type RpcRequest,
  type RpcValue,
  type Secret,
  type ServerRpc,
} from '@lictor/protocol/internal';
import type { AgentCache } from '../../contracts/index.ts';
import { RCODE, type Resolution } from '../record.ts';

/** The dependencies and the context of a question. `domain` is the one in the question, so that answers stay in it. */
export interface ResolveContext {
  readonly config: RuntimeConfig;
  readonly token: Secret;
  readonly server: ServerRpc;
  readonly cache: Pick<AgentCache, 'get'> | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly domain: string;
  /** The client's IP address; empty when it is unknown. */
  readonly source: string;
  /** The name that is being resolved and the aliases that led to it, in lower case. */
  readonly asked: ReadonlySet<string>;
  /** The nodes of this datacenter's LAN pool. */
  readonly nodeNames: () => readonly string[];
}

/** Reads from the servers with the agent's DNS token, from any server, and from the cache when the configuration says so. */
export async function read<M extends ReadMethod>(
  context: ResolveContext,
  method: M,
  request: RpcRequest<M>,
  datacenter: string,
): Promise<RpcValue<M>> {
  const { token } = context;
  const { dns } = context.config;
  if (dns.useCache && context.cache !== undefined) {
    const maxAge = dns.cacheMaxAgeMs > 0 ? { maxAgeMs: dns.cacheMaxAgeMs } : {};
    const cached = await context.cache.get<M>(method, request as never, { token, datacenter, ...maxAge });
    return cached.value as RpcValue<M>;
  }
  const query = dns.allowStale ? { consistency: 'stale' as const, maxStaleMs: dns.maxStaleMs } : {};
  const options: CallOptions = { token, query, ...(datacenter === '' ? {} : { datacenter }) };
  const reply = await context.server.call(method, request, options);
  return reply.value as RpcValue<M>;
}

/** The answer for a failed read. Names that the token may not read do not exist, but an unknown token is a failure of this agent. */
export function resolutionOfError(thrown: unknown): Resolution {
  const { code } = LictorError.from(thrown);
  const hidden = code === 'permission-denied' || code === 'no-path-to-datacenter' || code === 'not-found';
  return { rcode: hidden && !isTokenNotFound(thrown) ? RCODE.NXDOMAIN : RCODE.SERVFAIL, answers: [], authorities: [] };
}

export const NO_SUCH_NAME: Resolution = { rcode: RCODE.NXDOMAIN, answers: [], authorities: [] };

/** The name exists without records of this type, such as a name with others below it (RFC 8020). */
export const NO_RECORDS: Resolution = { rcode: RCODE.NOERROR, answers: [], authorities: [] };

/** The TTL of a service's answers: that of its name, of the longest matching `prefix*`, of `*`, or 0. */
export function serviceTtlSeconds(config: RuntimeConfig['dns'], service: string): number {
  if (Object.hasOwn(config.serviceTtlMs, service)) return toSeconds(config.serviceTtlMs[service] ?? 0);
  let best: string | undefined;
  for (const pattern of Object.keys(config.serviceTtlMs)) {
    if (!pattern.endsWith('*') || !service.startsWith(pattern.slice(0, -1))) continue;
    if (best === undefined || pattern.length > best.length) best = pattern;
  }
  return best === undefined ? 0 : toSeconds(config.serviceTtlMs[best] ?? 0);
}

export function toSeconds(durationMs: number): number {
  return Math.floor(durationMs / 1000);
}
