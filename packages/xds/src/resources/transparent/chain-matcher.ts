import { canonicalHost } from '@lictor/mesh/internal';
import { type FilterChain, type NetworkFilter, namedConfig, type ProtoMessage, typedText } from '../../proto/index.ts';

/** A node of the decision tree: a filter chain, or a further match on the connection. */
export type ChainChoice = ProtoMessage<'xds.type.matcher.v3.Matcher.OnMatch'>;
export type ChainCase = readonly [value: string, choice: ChainChoice | undefined];

/**
 * The filter chains of a listener that chooses among them by a decision tree. With `filter_chain_match` instead, a chain for one port would hide
 * all chains for addresses at that port, and each change of a chain's addresses would close its connections.
 */
export class NamedChains {
  readonly #chains = new Map<string, FilterChain>();

  get all(): readonly FilterChain[] {
    return [...this.#chains.values()];
  }

  /** A chain without filters closes its connections. */
  add(name: string, ...filters: readonly NetworkFilter[]): ChainChoice {
    this.#chains.set(name, { name, filters });
    return { action: { name, typed_config: typedText(name) } };
  }
}

/** Chooses by one property of the connection. Of two cases with the same value the first counts. */
export function chooseBy(
  property: 'DestinationIP' | 'DestinationPort' | 'ServerName' | 'TransportProtocol',
  cases: readonly ChainCase[],
  otherwise?: ChainChoice,
): ChainChoice | undefined {
  const entries = cases.flatMap(([value, choice]) => (choice === undefined ? [] : [[canonicalHost(value), choice] as const]));
  if (entries.length === 0) return otherwise;
  const input = namedConfig(property, `envoy.extensions.matching.common_inputs.network.v3.${property}Input`, {});
  return {
    matcher: { matcher_tree: { input, exact_match_map: { map: Object.fromEntries(entries.toReversed()) } }, on_no_match: otherwise },
  };
}
