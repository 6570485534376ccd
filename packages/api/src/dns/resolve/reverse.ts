import { type DnsRecord, RCODE, type Resolution } from '../record.ts';
import { toAnswers, matchesType } from './address-records.ts';
import { read, type ResolveContext } from './context.ts';

/** Resolves the name of the node or service at an address. Undefined when the catalog has none: the question then goes to the recursors. */
export async function resolveReverse(
  context: ResolveContext,
  name: string,
  type: number,
  address: string,
): Promise<Resolution | undefined> {
  const owner = await read(context, 'Catalog.AddressOwner', { address }, '');
  if (owner === null) return undefined;
  const target = `${owner.name}.${owner.kind}.${context.config.datacenter}.${context.domain}`;
  const record: DnsRecord = { type: 'PTR', name, target, ttlSeconds: 0 };
  return { rcode: RCODE.NOERROR, answers: toAnswers([record].filter((each) => matchesType(type, each))), authorities: [] };
}
