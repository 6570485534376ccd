import { ChainError, compileChain, type ConfigEntryLookup } from '@lictor/mesh/internal';
import { type ConfigEntry, type DiscoveryChain, foldName, isSameName, WILDCARD } from '@lictor/protocol/internal';
import { findExportProblem, providersOf } from '../fsm/config-entries/graph.ts';
import { readConfigEntry } from '../fsm/config-entries/write.ts';
import {
  configEntriesTable,
  configEntryKindPrefix,
  configEntryName,
  gatewayServicesOf,
  isGateway,
} from '../state/tables/config-entries.ts';
import type { StateReader } from '../state/types.ts';
import { exportRulesOf } from './exports.ts';

/** The write of a config entry, or its removal when `next` is undefined. */
export interface EntryChange {
  readonly kind: ConfigEntry['Kind'];
  readonly name: string;
  readonly next: ConfigEntry | undefined;
}

/**
 * The config entries as they would be after some changes, with the rules between entries that only the leader checks. The state machine
 * cannot check them, because servers of earlier versions must apply the same log in the same way.
 */
export class EntryRules {
  readonly lookUp: ConfigEntryLookup;
  readonly #datacenter: string;
  /** The folded names of the services behind the TCP listeners of ingress gateways. */
  readonly #behindTcp: ReadonlySet<string>;
  readonly #exports: ReadonlyMap<string, readonly { readonly peers: readonly string[] }[]>;

  constructor(reader: StateReader, datacenter: string, changes: readonly EntryChange[] = []) {
    this.lookUp = lookUpAfter(reader, changes);
    this.#datacenter = datacenter;
    const stored = Array.from(reader.scan(configEntriesTable, configEntryKindPrefix('ingress-gateway')), ({ Name }) => Name);
    const gateways = [...stored, ...changes.map(({ name }) => name)].map((name) => this.lookUp('ingress-gateway', name));
    this.#behindTcp = new Set(gateways.flatMap(servicesBehindTcp).map(foldName));
    this.#exports = Map.groupBy(exportRulesOf(this.lookUp('exported-services', 'default')), ({ name }) => foldName(name));
  }

  /** Returns the rules that the entries around a service break, in Consul's words. A chain that does not compile breaks none of them. */
  problemsOf(service: string): readonly string[] {
    return [...this.#providerProblems(service), ...this.#listenerProblems(service), ...this.#exportProblems(service)];
  }

  /**
   * Peers trust every target of an exported TCP service. Without this rule, the service's own token could lead them to a service that is not
   * exported to them. A caller that may export services can add targets for failover, as in Consul.
   */
  findNewTarget(service: string, before: EntryRules, mayExport: boolean): string | undefined {
    const peers = this.#peersOf(service).intersection(before.#peersOf(service));
    const targets = this.#unexportedTargets(service, peers, mayExport);
    if (targets.length === 0) return undefined;
    const known = Object.values(before.#chainOf(service)?.Targets ?? {});
    const added = targets.find(({ Service }) => !known.some((old) => !old.Peer && isSameName(old.Service, Service)));
    return (
      added && `peer exported service "${service}" uses protocol="tcp" and cannot introduce new discovery chain targets like "${added.ID}"`
    );
  }

  /** Returns the service that an exported TCP service redirects its peers to, if `findNewTarget` would refuse that as a new target. */
  findUnexportedRedirect(service: string): string | undefined {
    return this.#unexportedTargets(service, this.#peersOf(service), true)[0]?.Service;
  }

  #unexportedTargets(service: string, peers: ReadonlySet<string>, allowsFailover: boolean): readonly DiscoveryChain['Targets'][string][] {
    const chain = peers.size === 0 ? undefined : this.#chainOf(service);
    if (chain?.Protocol !== 'tcp') return [];
    const failover = Object.values(chain.Nodes).flatMap((node) =>
      node.Type === 'resolver' ? (node.Resolver.Failover?.Targets ?? []) : [],
    );
    const guarded = Object.values(chain.Targets).filter(({ ID, Peer }) => !Peer && !(allowsFailover && failover.includes(ID)));
    return guarded.filter(({ Service }) => !peers.isSubsetOf(this.#peersOf(Service)));
  }

  /** Entries are found in any case, but proxies compare the names of providers exactly. */
  #providerProblems(service: string): readonly string[] {
    const intentions = this.lookUp('service-intentions', service);
    return (intentions ? providersOf(intentions) : []).flatMap((name) => {
      const spelling = this.lookUp('jwt-provider', name)?.Name;
      if (spelling === undefined || spelling === name) return [];
      return `Referenced JWT Provider does not exist. Provider Name: ${name} (its entry has the name ${spelling})`;
    });
  }

  /** Every other difference between the protocols of a listener and its service works, because the proxies translate. */
  #listenerProblems(service: string): readonly string[] {
    const chain = this.#behindTcp.has(foldName(service)) ? this.#chainOf(service) : undefined;
    const start = chain?.Nodes[chain.StartNode]?.Type;
    if (chain === undefined || start === 'resolver') return [];
    const mismatch = `service "${service}" has protocol "${chain.Protocol}", which does not match defined listener protocol "tcp"`;
    return [`${mismatch}, so an ingress gateway would bypass its ${start}`];
  }

  /** Checks every resolver that the chain of an exported service passes. */
  #exportProblems(service: string): readonly string[] {
    if (this.#peersOf(service).size === 0) return [];
    const passed = new Set<string>();
    this.#chainOf(service, (kind, name) => {
      if (kind === 'service-resolver') passed.add(name);
      return this.lookUp(kind, name);
    });
    return [...passed].flatMap((resolver) => findExportProblem(this.lookUp, service, resolver) ?? []);
  }

  #peersOf(service: string): ReadonlySet<string> {
    return new Set([foldName(service), WILDCARD].flatMap((name) => this.#exports.get(name) ?? []).flatMap(({ peers }) => peers));
  }

  #chainOf(service: string, lookUp = this.lookUp): DiscoveryChain | undefined {
    const chain = chainOrProblem(service, lookUp, this.#datacenter);
    return typeof chain === 'string' ? undefined : chain;
  }
}

export function lookUpAfter(reader: StateReader, changes: readonly EntryChange[]): ConfigEntryLookup {
  const changed = new Map(changes.map(({ kind, name, next }) => [configEntryName(kind, name), next]));
  return (kind, name) =>
    changed.has(configEntryName(kind, name)) ? changed.get(configEntryName(kind, name)) : readConfigEntry(reader, kind, name);
}

/** Compiles a chain without the TLS names of its targets, or returns why it does not compile. */
export function chainOrProblem(service: string, lookUp: ConfigEntryLookup, datacenter: string): DiscoveryChain | string {
  try {
    return compileChain({ service, datacenter, trustDomain: '', lookUp });
  } catch (error) {
    if (error instanceof ChainError) return error.message;
    throw error;
  }
}

export function servicesBehindTcp(entry: ConfigEntry | undefined): readonly string[] {
  const services = entry !== undefined && isGateway(entry) ? gatewayServicesOf(entry) : [];
  return services.filter(({ listener }) => listener?.['Protocol'] === 'tcp').map(({ Name }) => Name);
}
