import type { Steps } from '@lictor/base';
import { compileChain, evaluateIntention, type Verdict } from '@lictor/mesh';
import { ruleIdOf } from '@lictor/mesh/internal';
import { type Intention, WILDCARD } from '@lictor/protocol';
import { type DeniedUpstream, type Excerpt, foldName } from '@lictor/protocol/internal';
import { readConfigEntry } from '../../fsm/config-entries/write.ts';
import { gatewayServicesOf, isGateway } from '../../state/tables/config-entries.ts';
import { type ServiceRow, servicesTable } from '../../state/tables/services.ts';
import type { StateReader } from '../../state/types.ts';
import { auditScopeOf } from '../audit-mode.ts';
import { findServicesBehind } from '../summaries/gateways.ts';
import { localUpstreams } from '../summaries/topology.ts';
import { ExcerptBuilder } from './excerpt.ts';

export interface IntentionRules {
  readonly datacenter: string;
  readonly defaultVerdict: Verdict;
  /** Returns the intentions that may match calls to a service. */
  readonly intentionsTo: (destination: string) => readonly Intention[];
}

/** The upstreams in this datacenter that sidecars and gateways name, and to which intentions let no call through. */
export function* findDeniedUpstreams(reader: StateReader, rules: IntentionRules): Steps<Excerpt<DeniedUpstream>> {
  const denied = new ExcerptBuilder<DeniedUpstream>();
  for (const [upstream, sources] of yield* findSourcesByUpstream(reader, rules.datacenter)) {
    for (const destination of findDestinations(reader, upstream, rules.datacenter)) {
      const [intentions, audit] = [rules.intentionsTo(destination), auditScopeOf(reader, destination)];
      for (const source of sources) {
        const { defaultVerdict } = rules;
        const { verdict, layer, ruleId, reason } = evaluateIntention({
          source: { name: source },
          destination,
          intentions,
          defaultVerdict,
          audit,
        });
        // Without a request, a rule for HTTP always denies.
        const passesSome =
          layer === 'L7' &&
          allowsSomeRequests(
            intentions.find((each) => ruleIdOf(each) === ruleId),
            defaultVerdict,
          );
        if (verdict === 'deny' && !passesSome) denied.add({ source, upstream, destination, reason });
        yield;
      }
    }
    yield;
  }
  return denied.build();
}

function* findSourcesByUpstream(reader: StateReader, datacenter: string): Steps<ReadonlyMap<string, ReadonlySet<string>>> {
  const sourcesByUpstream = new Map<string, Set<string>>();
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
      sourcesByUpstream.set(upstream, (sourcesByUpstream.get(upstream) ?? new Set<string>()).add(foldName(source)));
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
  // The trust domain only goes into the TLS names of the targets.
  const chain = compileChain({
    service,
    datacenter,
    trustDomain: 'unused.consul',
    lookUp: (kind, name) => readConfigEntry(reader, kind, name),
  });
  const local = Object.values(chain.Targets).filter(
    ({ Peer, Datacenter, External }) => !Peer && Datacenter === datacenter && External !== true,
  );
  return new Set(local.map(({ Service }) => Service));
}

function allowsSomeRequests(rule: Intention | undefined, defaultVerdict: Verdict): boolean {
  return defaultVerdict === 'allow' || rule?.Action === 'allow' || (rule?.Permissions ?? []).some(({ Action }) => Action === 'allow');
}
