import { cutDomain, parseLookup, trimDot } from './lookup.ts';
import { type AddressType, decodeAddresses, encodeQuestion, followNames } from './follow-names.ts';
import { type DnsRecord, type Resolution, TYPE } from './record.ts';
import { isTruncatedMessage, recurse, type RecursorOptions, type RecursorDeps } from './recursor.ts';
import { NO_SUCH_NAME, type ResolveContext, resolutionOfError } from './resolve/context.ts';
import { resolve } from './resolve/index.ts';

/** The names that one question may look up through aliases. It is far more than a real chain has, and ends circular aliases. */
const MAX_LOOKUPS = 32;

export interface AliasWalk {
  readonly domains: readonly string[];
  readonly recursors: RecursorOptions;
  readonly deps: RecursorDeps;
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
