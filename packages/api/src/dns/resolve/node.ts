import { nodeAddresses } from '@lictor/mesh/internal';
import type { Node } from '@lictor/protocol/internal';
import type { Lookup } from '../lookup.ts';
import { type DnsRecord, RCODE, type Resolution, TYPE } from '../record.ts';
import { resolutionOf, toAnswers } from './address-records.ts';
import { NO_RECORDS, NO_SUCH_NAME, read, type ResolveContext, toSeconds } from './context.ts';

/** Resolves `<node>.node[.<dc>]` to the node's address, and to its metadata as TXT. */
export async function resolveNode(
  context: ResolveContext,
  name: string,
  type: number,
  { node, datacenter, peer }: Extract<Lookup, { readonly kind: 'node' }>,
): Promise<Resolution> {
  const found = await read(context, 'Catalog.NodeServices', { node, ...(peer !== undefined && { peer }) }, datacenter);
  if (found === null) return isParentOfNode(context, node, datacenter) ? NO_RECORDS : NO_SUCH_NAME;
  const ttlSeconds = toSeconds(context.config.dns.nodeTtlMs);
  const texts = metaRecords(name, found.Node, ttlSeconds);
  if (type === TYPE.TXT) return { rcode: RCODE.NOERROR, answers: toAnswers(texts), authorities: [] };
  const { answers, aliases = [] } = resolutionOf(name, type, [nodeAddresses(context.config, found.Node)], ttlSeconds);
  const resolution = { rcode: RCODE.NOERROR, authorities: [], aliases, order: 'fixed' as const };
  // A name with a CNAME has no other records.
  if (type === TYPE.ANY) return { ...resolution, answers: aliases.length === 0 ? [...answers, ...toAnswers(texts)] : [] };
  const metadata = context.config.dns.nodeMetaTxt ? texts : [];
  return { ...resolution, answers: answers.map((answer) => ({ ...answer, metadata })) };
}

/** True when `example.com.node` has names below it, such as that of the node `web1.example.com`. */
function isParentOfNode({ config, nodeNames }: ResolveContext, node: string, datacenter: string): boolean {
  if (datacenter !== '' && datacenter !== config.datacenter.toLowerCase()) return false;
  return nodeNames().some((name) => name.toLowerCase().endsWith(`.${node}`));
}

/**
 * TXT records of the node's metadata: `key=value` with each backquote doubled (RFC 1464), or only the value for keys that begin with
 * `rfc1035-`.
 */
export function metaRecords(name: string, node: Node, ttlSeconds: number): DnsRecord[] {
  return Object.entries(node.Meta ?? {}).map(([key, value]) => ({
    type: 'TXT',
    name,
    texts: [key.toLowerCase().startsWith('rfc1035-') ? value : `${key}=${value.replaceAll('`', '``')}`],
    ttlSeconds,
  }));
}
