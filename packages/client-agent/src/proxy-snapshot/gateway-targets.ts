import {
  type ChainLoadBalancer,
  type ChainTarget,
  type ConfigEntry,
  foldName,
  type GatewayTarget,
  parseDuration,
} from '@lictor/protocol/internal';
import { type EndpointsByHealth, NO_ENDPOINTS } from './endpoints.ts';
import { readMeshInstances, readOwnInstances } from './instances.ts';
import {
  allReady,
  isUnanswered,
  mapReady,
  type Outcome,
  PENDING,
  type ReadResult,
  ready,
  readyOrThrow,
  type SnapshotReads,
  valueOr,
} from './reads.ts';

type Resolver = ConfigEntry & {
  readonly Subsets?: Readonly<Record<string, ChainTarget['Subset']>>;
  readonly DefaultSubset?: string;
  readonly ConnectTimeout?: string;
  readonly RequestTimeout?: string;
  readonly LoadBalancer?: ChainLoadBalancer;
};

/** A target with its server name, which is known even while the target is pending. */
export type NamedTarget<T extends GatewayTarget = GatewayTarget> = readonly [serverName: string, target: ReadResult<T>];

export interface TargetReads extends SnapshotReads {
  readonly trustDomain: string;
  readonly resolvers: ReadonlyMap<string, Resolver>;
}

export function prepareTargets(reads: SnapshotReads): ReadResult<TargetReads> {
  const options = { token: reads.token, datacenter: reads.config.datacenter };
  const answers = allReady({
    roots: readyOrThrow(reads.read('ConnectCA.Roots', {}, options)),
    entries: readyOrThrow(reads.read('ConfigEntry.List', { kind: 'service-resolver' }, options)),
  });
  return mapReady(answers, ({ roots, entries }) => ({
    ...reads,
    trustDomain: roots.TrustDomain,
    resolvers: new Map(entries.map((entry) => [foldName(entry.Name), entry])),
  }));
}

/**
 * The targets by which callers name a service and each of its subsets.
 * @param connect true when the targets lead to the service's proxies, and false when they lead to its own instances
 */
export function readServiceTargets(service: string, connect: boolean, reads: TargetReads): readonly NamedTarget[] {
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
    return namedTarget(name, (connect ? readMeshInstances : readOwnInstances)(selection, reads), reads, settings);
  });
}

/** A target whose instances cannot be read is ready, and has no endpoints. */
export function namedTarget(
  name: string,
  instances: Outcome<EndpointsByHealth>,
  reads: Pick<SnapshotReads, 'isEnvoy'>,
  settings: Partial<GatewayTarget> = {},
): NamedTarget {
  if (isUnanswered(instances)) return [name.toLowerCase(), PENDING];
  return [name.toLowerCase(), ready({ ...gatewayTarget(name, instances.value ?? NO_ENDPOINTS, reads), ...settings })];
}

export function gatewayTarget(
  name: string,
  { healthy, unhealthy }: EndpointsByHealth,
  { isEnvoy }: Pick<SnapshotReads, 'isEnvoy'>,
): GatewayTarget {
  return { ServerName: name.toLowerCase(), Endpoints: healthy, ...(isEnvoy === true && unhealthy.length > 0 && { Unhealthy: unhealthy }) };
}

/**
 * The first snapshot waits for all targets, so that a gateway loses none when its agent restarts. In later snapshots a pending target keeps
 * its last value, so that it does not delay the others.
 */
export function resolveTargets<T extends GatewayTarget>(
  targets: readonly NamedTarget<T>[],
  last: readonly T[] | undefined,
): ReadResult<readonly T[]> {
  if (last === undefined && targets.some(([, { state }]) => state === 'pending')) return PENDING;
  const known = new Map(last?.map((target) => [target.ServerName, target]));
  return ready([...new Map(targets)].flatMap(([name, target]) => valueOr(target, known.get(name)) ?? []));
}
