import * as dnsPacket from 'dns-packet';
import { type AnswerRecord, type DnsRecord, isWritableName, type Resolution, TYPE } from './record.ts';

export type AddressType = 'A' | 'AAAA';

/** The most names that are resolved for one answer. Each costs a query, and a UDP answer has no more records. */
const MAX_TARGETS = 8;
const MAX_RECORDS = 16;
const MAX_TTL_SECONDS = 0x7fff_ffff;

/** Finds the addresses of a name, including the CNAMEs that lead to them. */
export type FindAddresses = (name: string, types: readonly AddressType[]) => Promise<readonly DnsRecord[]>;

/**
 * Adds the addresses of names that were registered as addresses. Stub resolvers do not follow the resulting CNAME, so its addresses follow
 * it in the answer, or in the additional section of an SRV answer.
 */
export async function followNames(resolution: Resolution, type: number, find: FindAddresses): Promise<Resolution> {
  const { aliases = [], ...rest } = resolution;
  const types = addressTypes(type);
  const targets = new Set([...aliases.map(({ target }) => target), ...resolution.answers.flatMap((answer) => hostOf(answer) ?? [])]);
  if (targets.size === 0) return rest;
  const asked = types.length === 0 ? [] : [...targets].slice(0, MAX_TARGETS);
  const found = new Map(await Promise.all(asked.map(async (target) => [target, await find(target, types)] as const)));
  const answers = rest.answers.map((answer): AnswerRecord => {
    const records = found.get(hostOf(answer) ?? '') ?? [];
    return records.length === 0 ? answer : { ...answer, additionals: records };
  });
  // The first host with an address is used.
  const alias = aliases.find(({ target }) => found.get(target)?.some((record) => record.type !== 'CNAME')) ?? aliases[0];
  const chain = alias === undefined ? [] : [alias, ...(found.get(alias.target) ?? [])];
  return { ...rest, order: undefined, answers: [...answers, ...chain.map((record) => ({ record, additionals: [] }))] };
}

/** An SRV question does not tell the client's address family, so both are looked up. */
function addressTypes(type: number): readonly AddressType[] {
  if (type === TYPE.A) return ['A'];
  if (type === TYPE.AAAA) return ['AAAA'];
  return type === TYPE.SRV || type === TYPE.ANY ? ['A', 'AAAA'] : [];
}

/** The host of an SRV answer without addresses. */
function hostOf({ record, additionals }: AnswerRecord): string | undefined {
  return record.type === 'SRV' && additionals.length === 0 ? record.target : undefined;
}

/** Encodes a question for a recursor. */
export function encodeQuestion(name: string, type: AddressType): Buffer {
  return dnsPacket.encode({ type: 'query', id: 0, flags: dnsPacket.RECURSION_DESIRED, questions: [{ name, type }] });
}

/** The addresses and aliases in an answer; none for an invalid one. */
export function decodeAddresses(message: Buffer): readonly DnsRecord[] {
  try {
    return (dnsPacket.decode(message).answers ?? []).slice(0, MAX_RECORDS).flatMap((answer) => toRecord(answer) ?? []);
  } catch {
    return [];
  }
}

/** Converts a recursor's record; undefined when an answer could not contain it. */
function toRecord(answer: dnsPacket.Answer): DnsRecord | undefined {
  if (answer.type !== 'A' && answer.type !== 'AAAA' && answer.type !== 'CNAME') return undefined;
  const { name, data } = answer;
  if (!isWritableName(name)) return undefined;
  const ttlSeconds = Math.min(Math.max(0, answer.ttl ?? 0), MAX_TTL_SECONDS);
  if (answer.type !== 'CNAME') return { type: answer.type, name, address: data, ttlSeconds };
  return isWritableName(data) ? { type: 'CNAME', name, target: data, ttlSeconds } : undefined;
}
