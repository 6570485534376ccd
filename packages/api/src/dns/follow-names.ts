import * as dnsPacket from 'dns-packet';
import { cutDomain, parseLookup, trimDot } from './lookup.ts';
import { type AnswerRecord, type DnsRecord, isWritableName, type Resolution, TYPE } from './record.ts';
import { isTruncatedMessage, recurse, type RecursorDeps, type RecursorOptions } from './recursor.ts';
import { NO_SUCH_NAME, resolutionOfError, type ResolveContext } from './resolve/context.ts';
import { resolve } from './resolve/index.ts';

/** The names that one question may look up through aliases. It is far more than a real chain has, and ends circular aliases. */
const MAX_LOOKUPS = 32;

export interface AliasWalk {
  readonly domains: readonly string[];
  readonly recursors: RecursorOptions;
  readonly deps: RecursorDeps;
}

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

/** Resolves a name in one of the agent's domains and follows its alias: within these domains, or through the recursors. */
export function resolveWithAliases(context: ResolveContext, name: string, type: number, walk: AliasWalk): Promise<Resolution> {
  let lookupsLeft = MAX_LOOKUPS;
  const visit = async (from: ResolveContext, visited: string, wanted: number): Promise<Resolution> => {
    const own = cutDomain(visited, walk.domains);
    if (own === undefined) return NO_SUCH_NAME;
    const here = { ...from, asked: new Set([...from.asked, trimDot(visited).toLowerCase()]) };
    const found = await resolve(here, visited, wanted, parseLookup(own.labels));
    return followNames(found, wanted, async (target, types) => {
      if (here.asked.has(target.toLowerCase()) || lookupsLeft-- <= 0) return [];
      if (cutDomain(target, walk.domains) === undefined) return askRecursors(target, types, walk);
      const next = await visit(here, target, types.length === 1 ? TYPE[types[0] ?? 'A'] : TYPE.ANY).catch(resolutionOfError);
      return next.answers.map(({ record }) => record).filter(isAddressOrAlias);
    });
  };
  return visit(context, name, type);
}

function isAddressOrAlias({ type }: DnsRecord): boolean {
  return type === 'A' || type === 'AAAA' || type === 'CNAME';
}

async function askRecursors(target: string, types: readonly AddressType[], { recursors, deps }: AliasWalk): Promise<readonly DnsRecord[]> {
  const answers = await Promise.all(
    types.map(async (type) => {
      const question = encodeQuestion(target, type);
      const short = await recurse(question, 'udp', recursors, deps);
      const answer = short !== undefined && isTruncatedMessage(short) ? await recurse(question, 'tcp', recursors, deps) : short;
      return answer === undefined ? [] : decodeAddresses(answer);
    }),
  );
  return answers.flat();
}
