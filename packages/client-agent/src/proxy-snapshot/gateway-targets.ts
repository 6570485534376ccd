import {
  type ChainLoadBalancer,
  type ChainTarget,
  type ConfigEntry,
  foldName,
  type GatewayTarget,
  type MeshEndpoint,
  parseDuration,
} from '@lictor/protocol';
import { endpointsOf } from './endpoints.ts';
import { needed, type Outcome, type SnapshotReads } from './reads.ts';

type Resolver = ConfigEntry & {
  readonly Subsets?: Readonly<Record<string, ChainTarget['Subset']>>;
  readonly DefaultSubset?: string;
  readonly ConnectTimeout?: string;
  readonly RequestTimeout?: string;
  readonly LoadBalancer?: ChainLoadBalancer;
};

/** A target's server name, and the target unless its answers are still on their way. */
export type PendingTarget<T extends GatewayTarget = GatewayTarget> = readonly [serverName: string, target: T | undefined];

export interface TargetReads extends SnapshotReads {
  readonly trustDomain: string;
  readonly resolvers: ReadonlyMap<string, Resolver>;
}

export function prepareTargets(reads: SnapshotReads): TargetReads | undefined {
  const options = { token: reads.token, datacenter: reads.config.datacenter };
  const roots = needed(reads.read('ConnectCA.Roots', {}, options));
  const entries = needed(reads.read('ConfigEntry.List', { kind: 'service-resolver' }, options));
  if (roots === undefined || entries === undefined) return undefined;
  return { ...reads, trustDomain: roots.TrustDomain, resolvers: new Map(entries.map((entry) => [foldName(entry.Name), entry])) };
}

/**
 * The targets by which callers name a service and each of its subsets.
 * @param connect whether they lead to the service's proxies, or to its own instances
 */
export function readServiceTargets(service: string, connect: boolean, reads: TargetReads): readonly PendingTarget[] {
  const { read, token, config, trustDomain } = reads;
  const resolver: Partial<Resolver> = reads.resolvers.get(foldName(service)) ?? {};
  const { Subsets = {}, DefaultSubset = '', ConnectTimeout = '', RequestTimeout = '', LoadBalancer } = resolver;
  const settings = {
    LoadBalancer,
    ConnectTimeoutMs: parseDuration(ConnectTimeout) || undefined,
    RequestTimeoutMs: parseDuration(RequestTimeout) || undefined,
  };
  return ['', ...Object.keys(Subsets)].map((subset) => {
    const { Filter: filter = '', OnlyPassing: passingOnly = false } = Subsets[subset || DefaultSubset] ?? {};
    const { value, error } = read(
      'Health.ServiceNodes',
      { service, connect, filter, passingOnly },
      { token, datacenter: config.datacenter },
    );
    const name = `${subset}${subset && '.'}${service}.default.${config.datacenter}.internal.${trustDomain}`;
    return pendingTarget(name, { value: value && endpointsOf(value, service), error }, settings);
  });
}

/** A target whose instances cannot be read has none. */
export function pendingTarget(
  name: string,
  { value, error }: Outcome<readonly MeshEndpoint[]>,
  settings: Partial<GatewayTarget> = {},
): PendingTarget {
  const ServerName = name.toLowerCase();
  return [ServerName, (value ?? error) && { ServerName, Endpoints: value ?? [], ...settings }];
}

/**
 * The first snapshot waits for all targets, so that a gateway loses none when its agent restarts. Later on a target that is not ready stays as it
 * was, so that it delays no other.
 */
export function settleTargets<T extends GatewayTarget>(
  pending: readonly PendingTarget<T>[],
  last: readonly T[] | undefined,
): readonly T[] | undefined {
  if (last === undefined && pending.some(([, target]) => target === undefined)) return undefined;
  const known = new Map(last?.map((target) => [target.ServerName, target]));
  return [...new Map(pending)].flatMap(([name, target]) => target ?? known.get(name) ?? []);
}
