import { parseDuration } from '@lictor/protocol/internal';
import type { Resolution } from '../record.ts';
import { NO_SUCH_NAME, read, type ResolveContext } from './context.ts';
import { resolveInstances } from './service.ts';
import { serviceTtlSeconds, toSeconds } from './ttl.ts';

/**
 * Resolves `<name or id>.query[.<dc>]` to the instances of a prepared query, in its order and with its TTL. After a failover the servers
 * answer instances of another datacenter.
 */
export async function resolveQuery(
  context: ResolveContext,
  name: string,
  type: number,
  query: string,
  datacenter: string,
): Promise<Resolution> {
  const { config } = context;
  const agent = { node: config.nodeName, datacenter: config.datacenter, segment: '' };
  // All clients share one cached answer, so it cannot be sorted by each client's distance.
  const ip = config.dns.useCache ? '' : context.source;
  const found = await read(
    context,
    'PreparedQuery.Execute',
    { idOrName: query, limit: 0, connect: false, near: '', ip, agent },
    datacenter,
  );
  if (found.Nodes.length === 0) return NO_SUCH_NAME;
  const ttl = found.DNS.TTL;
  const ttlSeconds = ttl === '' ? serviceTtlSeconds(config.dns, found.Service) : toSeconds(parseDuration(ttl) ?? 0);
  return { ...resolveInstances(context, name, type, found.Nodes, ttlSeconds), isForSubnet: ip !== '' };
}
