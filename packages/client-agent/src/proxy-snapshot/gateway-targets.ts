import { type ChainLoadBalancer, type ChainTarget, type ConfigEntry, parseDuration } from '@lictor/protocol';
import { foldName, type GatewayTarget } from '@lictor/protocol/internal';
import { type EndpointsByHealth, NO_ENDPOINTS } from './endpoints.ts';
import { readMeshInstances, readOwnInstances } from './instances.ts';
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
  const { datacenter } = reads.config;
  const resolver: Partial<Resolver> = reads.resolvers.get(foldName(service)) ?? {};
  const { Subsets = {}, DefaultSubset = '', ConnectTimeout = '', RequestTimeout = '', LoadBalancer } = resolver;
  const settings = {
    LoadBalancer,
    ConnectTimeoutMs: parseDuration(ConnectTimeout) || undefined,
    RequestTimeoutMs: parseDuration(RequestTimeout) || undefined,
  };
  return ['', ...Object.keys(Subsets)].map((subset) => {
    const selection = { service, datacenter, subset: Subsets[subset || DefaultSubset] ?? {} };
    const name = `${subset}${subset && '.'}${service}.default.${datacenter}.internal.${reads.trustDomain}`;
    return pendingTarget(name, (connect ? readMeshInstances : readOwnInstances)(selection, reads), reads, settings);
  });
}

/** A target whose instances cannot be read has none. */
export function pendingTarget(
  name: string,
  { value, error }: Outcome<EndpointsByHealth>,
  reads: Pick<SnapshotReads, 'isEnvoy'>,
  settings: Partial<GatewayTarget> = {},
): PendingTarget {
  return [name.toLowerCase(), (value ?? error) && { ...gatewayTarget(name, value ?? NO_ENDPOINTS, reads), ...settings }];
}

export function gatewayTarget(
  name: string,
  { healthy, unhealthy }: EndpointsByHealth,
  { isEnvoy }: Pick<SnapshotReads, 'isEnvoy'>,
): GatewayTarget {
  return { ServerName: name.toLowerCase(), Endpoints: healthy, ...(isEnvoy === true && unhealthy.length > 0 && { Unhealthy: unhealthy }) };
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
