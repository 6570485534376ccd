import { flatMapInSteps, type Steps } from '@lictor/base';
import type { Decision } from '@lictor/mesh/internal';
import {
  type DeclaredUpstream,
  EDGE_KINDS,
  foldName,
  type GraphedService,
  type ServiceTopology,
  type TopologyKind,
  type TopologyNeighbour,
} from '@lictor/protocol/internal';
import { protocolOf } from '../../fsm/config-entries/chain.ts';
import { readConfigEntry } from '../../fsm/config-entries/write.ts';
import { CONSUL_SERVICE, meshServiceOf, servicesTable } from '../../state/tables/catalog.ts';
import { CHAIN_KINDS, configEntriesTable, objectsOf } from '../../state/tables/config-entries.ts';
import type { StateReader } from '../../state/types.ts';
import { isHidden, type ReadContext } from '../acl.ts';
import { type IntentionRules, localUpstreams, visitDeclaredCalls } from '../declared-upstreams.ts';
import { findServicesBehind } from './gateways.ts';
import { emptyTally, summarize, tallyServices } from './tally.ts';

type IntentionSummary = TopologyNeighbour['Intention'];

export interface TopologyQuery {
  readonly service: string;
  readonly kind: TopologyKind;
  readonly decide: (source: string, destination: string) => IntentionSummary;
}

/** How a service reaches others. All names in this file are folded. */
interface Caller {
  /** The upstreams of its sidecars, or the services behind it as a gateway. */
  readonly upstreams: Set<string>;
  /** Whether the service has a transparent proxy or is Connect-native, and so can call every service that intentions allow. */
  dialsAny: boolean;
  isGateway: boolean;
}

/** The keys of an instance's metadata that name its namespace. The controller for Kubernetes writes the first. */
const NAMESPACE_KEYS = ['k8s-namespace', 'namespace'];

/** The neighbours of a service in this datacenter that the caller may read. */
export function* findTopology(reader: StateReader, query: TopologyQuery, context: ReadContext): Steps<ServiceTopology> {
  const service = foldName(query.service);
  const callers = yield* findCallers(reader, context.datacenter);
  const own = callers.get(service);
  const declared = query.kind === '' ? (own?.upstreams ?? new Set<string>()) : new Set(findServicesBehind(reader, service).map(foldName));
  // A caller is also a downstream when its upstream leads to this service through a router, splitter or resolver.
  const aliases = new Set([service]);
  for (const name of aliases) for (const entry of reader.find(configEntriesTable, 'chain-link', name)) aliases.add(foldName(entry.Name));

  const Upstreams: TopologyNeighbour[] = [];
  const Downstreams: TopologyNeighbour[] = [];
  for (const name of [...new Set([...callers.keys(), ...declared])].sort()) {
    yield;
    if (name === service) continue;
    const other = callers.get(name);
    if (declared.has(name) || (own?.dialsAny === true && other?.isGateway === false)) {
      Upstreams.push(...(yield* describe(reader, name, declared.has(name), query.decide(service, name), context)));
    }
    const declaresThis = aliases.values().some((alias) => other?.upstreams.has(alias));
    if (declaresThis || (other?.dialsAny === true && query.kind === '')) {
      Downstreams.push(...(yield* describe(reader, name, declaresThis, query.decide(name, service), context)));
    }
  }
  const proxies = [...reader.find(servicesTable, 'connect', service)];
  const TransparentProxy = proxies.length > 0 && proxies.every(({ Proxy }) => Proxy.Mode === 'transparent');
  return { Protocol: protocolFor(reader, query), TransparentProxy, Upstreams, Downstreams };
}

function* findCallers(reader: StateReader, datacenter: string): Steps<ReadonlyMap<string, Caller>> {
  const callers = new Map<string, Caller>();
  for (const row of reader.scan(servicesTable)) {
    yield;
    const isGateway = EDGE_KINDS.some((kind) => kind === row.Kind);
    const name = foldName(isGateway || row.Kind === '' ? row.Service : meshServiceOf(row));
    if (name === '' || name === CONSUL_SERVICE) continue;
    const caller = callers.get(name) ?? { upstreams: new Set(), dialsAny: false, isGateway: false };
    callers.set(name, caller);
    const upstreams = isGateway && !caller.isGateway ? findServicesBehind(reader, name) : localUpstreams(row, datacenter);
    for (const upstream of upstreams) caller.upstreams.add(foldName(upstream));
    caller.dialsAny ||= row.Connect.Native || row.Proxy.Mode === 'transparent';
    caller.isGateway ||= isGateway;
  }
  return callers;
}

/**
 * Describes a neighbour. The list is empty when the neighbour cannot be called, is hidden by ACLs, or has neither instances nor routing
 * entries.
 */
function* describe(
  reader: StateReader,
  name: string,
  isDeclared: boolean,
  Intention: IntentionSummary,
  context: ReadContext,
): Steps<TopologyNeighbour[]> {
  if (!(isDeclared || Intention.Allowed || Intention.HasPermissions) || isHidden(context, 'service', name)) return [];
  const rows = new Set([...reader.find(servicesTable, 'service', name), ...reader.find(servicesTable, 'connect', name)]);
  const tally = (yield* tallyServices(reader, rows, context)).get(name);
  if (tally !== undefined) return [{ ...summarize(tally), Source: isDeclared ? 'proxy-registration' : sourceOf(Intention), Intention }];
  const [routing] = CHAIN_KINDS.flatMap((kind) => readConfigEntry(reader, kind, name) ?? []);
  if (rows.size > 0 || routing === undefined) return [];
  return [{ ...summarize(emptyTally(routing.Name)), Datacenter: context.datacenter, Source: 'routing-config', Intention }];
}

function sourceOf({ HasExact, DefaultAllow }: IntentionSummary): TopologyNeighbour['Source'] {
  if (HasExact) return 'specific-intention';
  return DefaultAllow ? 'default-allow' : 'wildcard-intention';
}

/**
 * Returns the protocol of a service, or the one that all listeners of a gateway share. A gateway with mixed protocols is shown as `tcp`.
 */
function protocolFor(reader: StateReader, { service, kind }: TopologyQuery): string {
  if (kind === '') return protocolOf((entryKind, name) => readConfigEntry(reader, entryKind, name), service);
  const [first = '', ...others] = new Set(
    objectsOf(readConfigEntry(reader, kind, service)?.Listeners).map(({ Protocol }) => String(Protocol)),
  );
  return others.length === 0 ? first : 'tcp';
}

/** The declared upstreams of the whole datacenter, as far as the caller may read both of their ends. */
export function* findServiceGraph(reader: StateReader, rules: IntentionRules, context: ReadContext): Steps<GraphedService[]> {
  // Several upstreams of a service may lead to one destination.
  const upstreams = new Map<string, Map<string, DeclaredUpstream>>();
  yield* visitDeclaredCalls(reader, rules, ({ source, destination: Name, decision }) => {
    if (isHidden(context, 'service', source) || isHidden(context, 'service', Name)) return;
    const upstream = { Name, ...(context.authorizer.allows('intention', Name, 'read') && { Verdict: verdictOf(decision) }) };
    upstreams.set(source, (upstreams.get(source) ?? new Map<string, DeclaredUpstream>()).set(foldName(Name), upstream));
  });
  const namespaces = yield* findNamespaces(reader, context);
  return yield* flatMapInSteps([...new Set([...upstreams.keys(), ...namespaces.keys()])], (Name) => {
    const Namespace = namespaces.get(Name);
    return [{ Name, ...(Namespace !== undefined && { Namespace }), Upstreams: [...(upstreams.get(Name)?.values() ?? [])] }];
  });
}

function verdictOf({ verdict, shadowVerdict, layer }: Decision): NonNullable<DeclaredUpstream['Verdict']> {
  if (layer === 'L7') return 'permissions';
  if (shadowVerdict === 'deny') return 'audited';
  return verdict === 'allow' ? 'allowed' : 'denied';
}

/** A service whose instances disagree gets the namespace of the first. */
function* findNamespaces(reader: StateReader, context: ReadContext): Steps<ReadonlyMap<string, string>> {
  const namespaces = new Map<string, string>();
  for (const row of reader.scan(servicesTable)) {
    yield;
    const service = meshServiceOf(row) || row.Service;
    const namespace = NAMESPACE_KEYS.map((key) => row.Meta?.[key]).find(Boolean);
    if (namespace === undefined || namespaces.has(service)) continue;
    const isReadable = !isHidden(context, 'node', row.Node) && ![service, row.Service].some((name) => isHidden(context, 'service', name));
    if (isReadable) namespaces.set(service, namespace);
  }
  return namespaces;
}
