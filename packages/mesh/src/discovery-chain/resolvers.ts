import {
  type ChainOverrides,
  type ChainTarget,
  foldName,
  formatDuration,
  isSameName,
  parseDuration,
  type ResolverNode,
} from '@lictor/protocol/internal';
import { RESOLVER_FIELDS } from '../config-entry/kinds/service-resolver.ts';
import { quote } from '../problems.ts';
import { NS_PER_MS } from '../proxy-settings/opaque-config.ts';
import { ChainError, type ConfigEntryLookup, protocolOf, readEntry, type ResolverEntry, type TargetChange } from './entries.ts';
import { DEFAULT_CONNECT_TIMEOUT_MS } from './targets.ts';

export interface ChainInput {
  /** The service that callers name. */
  readonly service: string;
  /** The datacenter of the proxies that use the chain. */
  readonly datacenter: string;
  /** The mesh's trust domain, which ends the TLS server names of the targets. */
  readonly trustDomain: string;
  /** The settings of one upstream, which take precedence over config entries. Default: none. */
  readonly overrides?: ChainOverrides | undefined;
  readonly lookUp: ConfigEntryLookup;
}

/** Identifies a target. It has either a datacenter or a peer, and the other field is empty. */
type Place = Required<TargetChange>;

const NOT_FOR_EXTERNAL = [
  ['Redirect', 'redirects'],
  ['Subsets', 'subsets'],
  ['Failover', 'failover'],
] as const;

/** The last step of a chain: it turns names into targets, by redirects, default subsets and failover. Both maps have folded ids as keys. */
export class Resolvers {
  readonly nodes = new Map<string, ResolverNode>();
  readonly targets = new Map<string, ChainTarget>();
  /** The overrides that have changed something. */
  readonly usedOverrides = new Set<keyof ChainOverrides>();
  /** The protocol that all services of the chain have. */
  protocol = '';
  readonly #input: ChainInput;

  constructor(input: ChainInput) {
    this.#input = input;
  }

  /** @throws ChainError */
  nodeFor(Service: string, ServiceSubset = ''): ResolverNode {
    const { place, entry } = this.#follow({ Service, ServiceSubset, Datacenter: this.#input.datacenter, Peer: '' });
    const known = this.nodes.get(keyOf(place));
    if (known !== undefined) return known;
    const { ID, ConnectTimeout } = this.#target(place, entry);
    // The failover of a failover target does not count, so two services can fail over to each other.
    const failovers = this.#failoverPlaces(place, entry).map((other) => this.#follow(other));
    const requestTimeoutMs = millisecondsOf(entry.RequestTimeout);
    const node: ResolverNode = {
      Type: 'resolver',
      Name: ID,
      Resolver: {
        ConnectTimeout,
        ...(RESOLVER_FIELDS.every((field) => Reflect.get(entry, field) === undefined) && { Default: true }),
        ...(requestTimeoutMs !== 0 && { RequestTimeout: Math.round(requestTimeoutMs * NS_PER_MS) }),
        Target: ID,
        ...(failovers.length > 0 && { Failover: { Targets: failovers.map((other) => this.#target(other.place, other.entry).ID) } }),
      },
      ...(entry.LoadBalancer !== undefined && { LoadBalancer: entry.LoadBalancer }),
    };
    this.nodes.set(keyOf(place), node);
    return node;
  }

  /** Records the protocol of a service in the chain. @throws ChainError when it differs from that of the earlier services */
  noteProtocol(service: string): void {
    const protocol = protocolOf(this.#input.lookUp, service);
    this.protocol ||= protocol;
    if (this.protocol === protocol) return;
    const differs = `service ${quote(service)} has ${quote(protocol)} which is not ${quote(this.protocol)}`;
    throw new ChainError(`discovery chain ${quote(this.#input.service)} uses inconsistent protocols; ${differs}`);
  }

  /** Follows redirects and default subsets to their end. It stops at a peer, because the peer applies its own entries. */
  #follow(start: Place): { readonly place: Place; readonly entry: ResolverEntry } {
    const visited = new Map<string, string>();
    for (let place = start; ; ) {
      const entry: ResolverEntry = readEntry(this.#input.lookUp, 'service-resolver', place.Service) ?? {};
      if (place.Peer !== '') return { place, entry };
      this.noteProtocol(place.Service);
      if (visited.has(keyOf(place)))
        throw new ChainError(`detected circular resolver redirect: [${[...visited.values(), idOf(place)].join(' -> ')}]`);
      visited.set(keyOf(place), idOf(place));
      const redirected = this.#change(place, entry.Redirect ?? {});
      if (keyOf(redirected) !== keyOf(place)) place = redirected;
      else if (place.ServiceSubset === '' && entry.DefaultSubset !== undefined) place = { ...place, ServiceSubset: entry.DefaultSubset };
      else return { place, entry };
    }
  }

  #failoverPlaces(place: Place, { Failover: failovers = {} }: ResolverEntry): readonly Place[] {
    const failover = failovers[Object.hasOwn(failovers, place.ServiceSubset) ? place.ServiceSubset : '*'];
    if (failover === undefined) return [];
    const changes = failover.Datacenters?.map((Datacenter) => ({ ...failover, Datacenter })) ?? failover.Targets ?? [failover];
    return changes.map((change) => this.#change(place, change)).filter((other) => keyOf(other) !== keyOf(place));
  }

  #change(place: Place, { Service = place.Service, ServiceSubset, Datacenter = place.Datacenter, Peer }: TargetChange): Place {
    if (Peer !== undefined) return { Service, ServiceSubset: '', Datacenter: '', Peer };
    // A subset belongs to its service, so another service does not inherit it.
    const inherited = isSameName(Service, place.Service) ? place.ServiceSubset : '';
    return { Service, ServiceSubset: ServiceSubset ?? inherited, Datacenter: Datacenter || this.#input.datacenter, Peer: '' };
  }

  #target(place: Place, entry: ResolverEntry): ChainTarget {
    const { lookUp, overrides, trustDomain } = this.#input;
    const { Service, ServiceSubset, Datacenter, Peer } = place;
    const own = readEntry(lookUp, 'service-defaults', Service);
    const externalSni = own?.ExternalSNI;
    checkTarget(place, entry, externalSni !== undefined);
    const known = this.targets.get(keyOf(place));
    if (known !== undefined) return known;
    const shared = readEntry(lookUp, 'proxy-defaults', 'global');
    const timeoutMs = millisecondsOf(entry.ConnectTimeout) || DEFAULT_CONNECT_TIMEOUT_MS;
    const configuredMode = own?.MeshGateway?.Mode ?? shared?.MeshGateway?.Mode ?? '';
    // Connections to an external service use neither gateways nor transparent proxies.
    const mode =
      externalSni === undefined ? this.#override('OverrideMeshGateway', configuredMode, overrides?.OverrideMeshGateway.Mode) : '';
    const isDialedDirectly = externalSni === undefined && [own, shared].some((each) => each?.TransparentProxy?.DialedDirectly === true);
    const sni = dotted(ServiceSubset, Service, 'default', Datacenter, 'internal', trustDomain);
    const byLocality = entry.PrioritizeByLocality ?? shared?.PrioritizeByLocality;
    const target: ChainTarget = {
      ConnectTimeout: formatDuration(
        this.#override('OverrideConnectTimeout', timeoutMs, Math.max(0, overrides?.OverrideConnectTimeout ?? 0)),
      ),
      ID: idOf(place),
      Service,
      ...(ServiceSubset !== '' && { ServiceSubset }),
      Namespace: 'default',
      Partition: 'default',
      ...(Peer === '' ? { Datacenter } : { Peer }),
      MeshGateway: mode === '' ? {} : { Mode: mode },
      Subset: entry.Subsets?.[ServiceSubset] ?? {},
      TransparentProxy: isDialedDirectly ? { DialedDirectly: true } : {},
      ...(externalSni !== undefined && { External: true }),
      ...(Peer === '' && { SNI: externalSni ?? sni, Name: sni }),
      ...(byLocality !== undefined && { PrioritizeByLocality: byLocality }),
    };
    this.targets.set(keyOf(place), target);
    return target;
  }

  #override<T extends string | number>(name: keyof ChainOverrides, configured: T, override: T | undefined): T {
    if (!override || override === configured) return configured;
    this.usedOverrides.add(name);
    return override;
  }
}

function checkTarget({ Service, ServiceSubset }: Place, entry: ResolverEntry, isExternal: boolean): void {
  if (ServiceSubset !== '' && !Object.hasOwn(entry.Subsets ?? {}, ServiceSubset)) {
    throw new ChainError(`service ${quote(Service)} does not have a subset named ${quote(ServiceSubset)}`);
  }
  const [, what] = NOT_FOR_EXTERNAL.find(([field]) => isExternal && entry[field] !== undefined) ?? [];
  if (what !== undefined)
    throw new ChainError(`service ${quote(Service)} has an external SNI set; cannot define ${what} for external services`);
}

function idOf({ Service, ServiceSubset, Datacenter, Peer }: Place): string {
  return dotted(ServiceSubset, Service, 'default', 'default', Peer === '' ? Datacenter : `external.${Peer}`);
}

function keyOf(place: Place): string {
  return idOf({ ...place, Service: foldName(place.Service) });
}

function dotted(...parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('.');
}

function millisecondsOf(duration = '0s'): number {
  return parseDuration(duration) ?? 0;
}
