import { type HeaderModifiers, isSameName, type ResolverNode, type ServiceSplit, type SplitterNode } from '@lictor/protocol/internal';
import { quote } from '../problems.ts';
import { ChainError, type ConfigEntryLookup, readEntry } from './entries.ts';
import type { Resolvers } from './resolvers.ts';

/** Nested splitters multiply their splits, so both their depth and the number of resulting splits are limited. */
const MAX_DEPTH = 64;
const MAX_SPLITS = 10_000;

/** A share of the requests, in percent, with its resolver. */
interface Share {
  readonly definition: ServiceSplit;
  readonly weight: number;
  readonly resolver: ResolverNode;
}

/** The middle step of a chain: it flattens a splitter and its nested splitters into one list of shares. */
export class Splitters {
  readonly #lookUp: ConfigEntryLookup;
  readonly #resolvers: Resolvers;
  readonly #shares = new Map<string, readonly Share[]>();

  constructor(lookUp: ConfigEntryLookup, resolvers: Resolvers) {
    this.#lookUp = lookUp;
    this.#resolvers = resolvers;
  }

  /** @param path the keys of the nodes that lead to the service's splitter @throws ChainError */
  nodeFor(service: string, path: readonly string[]): SplitterNode {
    return this.#nodeOf(qualifiedName(service), this.#sharesOf(service, path) ?? []);
  }

  /** Returns the node for the splits of one route of a service's router, whose weights are relative. @throws ChainError */
  nodeForRoute(service: string, position: number, splits: readonly ServiceSplit[], path: readonly string[]): SplitterNode {
    const total = splits.reduce((sum, { Weight }) => sum + Weight, 0);
    const inPercent = splits.map((split) => ({ ...split, Weight: Math.max(1, Math.round((split.Weight * 10_000) / total)) / 100 }));
    return this.#nodeOf(`${qualifiedName(service)}/route-${position}`, this.#flatten(service, inPercent, path));
  }

  #nodeOf(Name: string, shares: readonly Share[]): SplitterNode {
    const balancers = shares.map(({ resolver }) => resolver.LoadBalancer);
    const LoadBalancer = balancers.find((each) => each?.Policy === 'ring_hash' || each?.Policy === 'maglev');
    return {
      Type: 'splitter',
      Name,
      Splits: shares.map(({ definition, weight, resolver }) => ({
        Definition: definition,
        ...(weight > 0 && { Weight: weight }),
        NextNode: nodeKey(resolver),
      })),
      ...(LoadBalancer !== undefined && { LoadBalancer }),
    };
  }

  /** Returns the flattened shares of a service, or undefined when it has no splitter. */
  #sharesOf(service: string, path: readonly string[]): readonly Share[] | undefined {
    const entry = readEntry(this.#lookUp, 'service-splitter', service);
    if (entry === undefined) return undefined;
    const key = nodeKey({ Type: 'splitter', Name: qualifiedName(entry.Name) });
    const known = this.#shares.get(key);
    if (known !== undefined) return known;
    const here = [...path, key];
    if (path.includes(key)) throw new ChainError(`detected circular reference: [${here.join(' -> ')}]`);
    if (here.length > MAX_DEPTH) throw new ChainError(`more than ${MAX_DEPTH} splitters follow each other at ${quote(service)}`);
    const shares = this.#flatten(entry.Name, entry.Splits, here);
    this.#shares.set(key, shares);
    return shares;
  }

  #flatten(service: string, splits: readonly ServiceSplit[], path: readonly string[]): readonly Share[] {
    const shares: Share[] = [];
    for (const split of splits) {
      const { Service = service, ServiceSubset, Weight } = split;
      const inner = ServiceSubset === undefined && !isSameName(Service, service) ? this.#sharesOf(Service, path) : undefined;
      if (inner === undefined)
        shares.push({ definition: split, weight: Weight, resolver: this.#resolvers.nodeFor(Service, ServiceSubset) });
      else shares.push(...inner.map((share) => nest(share, split)));
      if (shares.length > MAX_SPLITS) throw new ChainError(`the splitters of ${quote(service)} give more than ${MAX_SPLITS} splits`);
    }
    return shares;
  }
}

export function qualifiedName(service: string): string {
  return `${service}.default.default`;
}

export function nodeKey({ Type, Name }: { readonly Type: string; readonly Name: string }): string {
  return `${Type}:${Name}`;
}

/** Scales the share of a nested splitter by the outer split that leads to it. Weights have a precision of 0.01. */
function nest({ definition, weight, resolver }: Share, outer: ServiceSplit): Share {
  // A response passes the splitters in reverse order, so the outer split modifies its headers last.
  const RequestHeaders = mergeHeaders(outer.RequestHeaders, definition.RequestHeaders);
  const ResponseHeaders = mergeHeaders(definition.ResponseHeaders, outer.ResponseHeaders);
  return {
    definition: { ...definition, ...(RequestHeaders && { RequestHeaders }), ...(ResponseHeaders && { ResponseHeaders }) },
    weight: Math.round(weight * outer.Weight) / 100,
    resolver,
  };
}

function mergeHeaders(first: HeaderModifiers | undefined, last: HeaderModifiers | undefined): HeaderModifiers | undefined {
  if (first === undefined || last === undefined) return first ?? last;
  return {
    ...((first.Add ?? last.Add) && { Add: { ...first.Add, ...last.Add } }),
    ...((first.Set ?? last.Set) && { Set: { ...first.Set, ...last.Set } }),
    ...((first.Remove ?? last.Remove) && { Remove: [...new Set([...(first.Remove ?? []), ...(last.Remove ?? [])])] }),
  };
}
