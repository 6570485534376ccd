import { isIP } from 'node:net';
import type { Addresses } from '@lictor/mesh/internal';
import { trimDot } from '../lookup.ts';
import { type AliasRecord, type AnswerRecord, type DnsRecord, isWritableName, RCODE, type Resolution, TYPE } from '../record.ts';
import { ipv6Groups } from '../wire.ts';

/** The address records of each family. */
export function addressRecords(name: string, { ipv4, ipv6 }: Addresses, ttlSeconds: number): DnsRecord[] {
  const records: DnsRecord[] = [];
  if (ipv4 !== '') records.push({ type: 'A', name, address: ipv4, ttlSeconds });
  if (ipv6 !== '') records.push({ type: 'AAAA', name, address: ipv6, ttlSeconds });
  return records;
}

/**
 * The answer for a name with the addresses of several instances. Host names are used only when there is no address, because a name with a
 * CNAME has no other records (RFC 1034 section 3.6.2).
 */
export function resolutionOf(
  name: string,
  type: number,
  places: readonly Addresses[],
  ttlSeconds: number,
): Pick<Resolution, 'answers' | 'aliases'> {
  const records = places.flatMap((place) => addressRecords(name, place, ttlSeconds));
  if (records.length > 0) return { answers: toAnswers(records.filter((record) => matchesType(type, record))) };
  const targets = new Set(places.map(({ main }) => trimDot(main)).filter(isWritableName));
  return { answers: [], aliases: [...targets].map((target): AliasRecord => ({ type: 'CNAME', name, target, ttlSeconds })) };
}

export function toAnswers(records: readonly DnsRecord[]): AnswerRecord[] {
  return records.map((record) => ({ record, additionals: [] }));
}

/** The answer with those records that have the type of the question. */
export function resolutionWith(type: number, records: readonly DnsRecord[]): Resolution {
  return { rcode: RCODE.NOERROR, answers: toAnswers(records.filter((record) => matchesType(type, record))), authorities: [] };
}

function matchesType(type: number, record: DnsRecord): boolean {
  return type === TYPE.ANY || type === TYPE[record.type];
}

/** The address in the form of `<hex>.addr` names, such as `0a000001`; undefined for other texts. */
export function hexOfAddress(address: string): string | undefined {
  const family = isIP(address);
  if (family === 0) return undefined;
  const [numbers, digits] = family === 4 ? [address.split('.').map(Number), 2] : [ipv6Groups(address), 4];
  return numbers.map((number) => number.toString(16).padStart(digits, '0')).join('');
}
