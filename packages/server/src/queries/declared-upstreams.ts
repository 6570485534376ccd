import type { Steps } from '@lictor/base';
import { type Decision, evaluateIntention, type Verdict } from '@lictor/mesh/internal';
import { foldName, type Intention, WILDCARD } from '@lictor/protocol/internal';
import { readConfigEntry } from '../fsm/config-entries/write.ts';
import { type ServiceRow, servicesTable } from '../state/tables/catalog.ts';
import { gatewayServicesOf, isGateway } from '../state/tables/config-entries.ts';
import type { StateReader } from '../state/types.ts';
import { auditScopeOf } from './audit-mode.ts';
import { chainOrProblem } from './entry-rules.ts';
import { findServicesBehind } from './summaries/gateways.ts';

export interface IntentionRules {
  readonly datacenter: string;
  readonly defaultVerdict: Verdict;
  /** Returns the intentions that may match calls to a service. */
  readonly intentionsTo: (destination: string) => readonly Intention[];
}

/** A service that an upstream leads to, with what intentions decide about a connection to it. */
export interface DeclaredCall {
  readonly source: string;
  readonly upstream: string;
  readonly destination: string;
  readonly decision: Decision;
}

/** Visits the upstreams in this datacenter that sidecars and gateways name. */
export function* visitDeclaredCalls(reader: StateReader, rules: IntentionRules, visit: (call: DeclaredCall) => void): Steps<void> {
  const { datacenter, defaultVerdict } = rules;
  for (const [upstream, sources] of yield* findSourcesByUpstream(reader, datacenter)) {
    for (const destination of findDestinations(reader, upstream, datacenter)) {
      const [intentions, audit] = [rules.intentionsTo(destination), auditScopeOf(reader, destination)];
      for (const source of sources.values()) {
        const decision = evaluateIntention({ source: { name: source }, destination, intentions, defaultVerdict, audit });
        visit({ source, upstream, destination, decision });
        yield;
      }
    }
    yield;
  }
}

/** Each source is listed under its folded name, and keeps its own spelling. */
function* findSourcesByUpstream(reader: StateReader, datacenter: string): Steps<ReadonlyMap<string, ReadonlyMap<string, string>>> {
  const sourcesByUpstream = new Map<string, Map<string, string>>();
  const seenGateways = new Set<string>();
  const upstreamsOf = (row: ServiceRow): readonly string[] => {
    if (row.Kind === 'connect-proxy') return localUpstreams(row, datacenter);
    if (row.Kind === '' || seenGateways.has(row.Service)) return [];
    seenGateways.add(row.Service);
    return gatewayUpstreams(reader, row);
  };
  for (const row of reader.scan(servicesTable)) {
    const source = row.Kind === 'connect-proxy' ? row.Proxy.DestinationServiceName : row.Service;
    // The wildcard stands for whatever intentions allow.
    for (const upstream of upstreamsOf(row).filter((name) => name !== WILDCARD)) {
      sourcesByUpstream.set(upstream, (sourcesByUpstream.get(upstream) ?? new Map<string, string>()).set(foldName(source), source));
    }
    yield;
  }
  return sourcesByUpstream;
}

function gatewayUpstreams(reader: StateReader, { Kind, Service }: ServiceRow): readonly string[] {
  if (Kind === 'api-gateway') return findServicesBehind(reader, Service);
  const entry = Kind === 'ingress-gateway' ? readConfigEntry(reader, Kind, Service) : undefined;
  return entry !== undefined && isGateway(entry) ? gatewayServicesOf(entry).map(({ Name }) => Name) : [];
}

/** Intentions apply to the services at the ends of a discovery chain, and not to the name that the caller uses. */
function findDestinations(reader: StateReader, service: string, datacenter: string): ReadonlySet<string> {
  const chain = chainOrProblem(service, (kind, name) => readConfigEntry(reader, kind, name), datacenter);
  // A stored chain that does not compile leads nowhere.
  if (typeof chain === 'string') return new Set();
  const local = Object.values(chain.Targets).filter(
    ({ Peer, Datacenter, External }) => !Peer && Datacenter === datacenter && External !== true,
  );
  return new Set(local.map(({ Service }) => Service));
}

/** The names of a sidecar's upstreams that are services of this datacenter. */
export function localUpstreams({ Proxy }: ServiceRow, datacenter: string): readonly string[] {
  return Proxy.Upstreams.flatMap(({ DestinationType, DestinationPeer, DestinationName, Datacenter }) =>
    DestinationType === 'prepared_query' || DestinationPeer || (Datacenter || datacenter) !== datacenter ? [] : DestinationName,
  );
}
