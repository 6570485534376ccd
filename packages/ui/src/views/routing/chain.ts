import type { ChainTarget, DiscoveryChain } from '@lictor/protocol/internal';
import type { Target } from './measure.ts';

export interface RoutedTarget extends Target {
  /** The key in the chain's `Targets`. */
  readonly id: string;
  /** The percentage that the chain's splitter gives it. With several splitters a target has no single weight. */
  readonly weight: number | undefined;
  readonly datacenter: string;
  readonly peer: string | undefined;
}

export function targetsOf({ Nodes, Targets, Datacenter: own }: DiscoveryChain): RoutedTarget[] {
  const splitters = Object.values(Nodes).filter((node) => node.Type === 'splitter');
  const splits = splitters.length === 1 ? splitters[0]!.Splits : [];
  const weightOf = ({ ID }: ChainTarget): number | undefined => {
    const toTarget = splits.filter(({ NextNode }) => NextNode === `resolver:${ID}`);
    return toTarget.length === 0 ? undefined : toTarget.reduce((sum, { Weight = 0 }) => sum + Weight, 0);
  };
  return Object.values(Targets).map((target) => {
    const { ID, Service, ServiceSubset = '', Subset, Datacenter = own, Peer } = target;
    return {
      id: ID,
      service: Service,
      subset: ServiceSubset,
      filter: Subset.Filter ?? '',
      onlyPassing: Subset.OnlyPassing === true,
      place: Peer ? `peer ${Peer}` : Datacenter === own ? undefined : Datacenter,
      weight: weightOf(target),
      datacenter: Datacenter,
      peer: Peer,
    };
  });
}

/** Weights have two decimals, which adding them up must not blur. */
export function formatWeight(weight: number): string {
  return `${Number(weight.toFixed(2))} %`;
}
