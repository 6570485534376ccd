import type { Steps } from '@lictor/base';
import { apiGatewayConfig, type IngressPlace } from '@lictor/mesh/internal';
import { foldName, type ServiceSummary } from '@lictor/protocol/internal';
import { readConfigEntry } from '../../fsm/config-entries/write.ts';
import { servicesTable } from '../../state/tables/catalog.ts';
import type { StateReader } from '../../state/types.ts';
import { isHidden, type ReadContext } from '../acl.ts';
import { edgeEntriesOf } from '../edge-gateways.ts';
import { findGatewayServices } from '../gateway-links.ts';
import { emptyTally, summarize, tallyServices } from './tally.ts';

/** The services to which an ingress, terminating or API gateway leads, each once. */
export function findServicesBehind(reader: StateReader, gateway: string): readonly string[] {
  const entry = readConfigEntry(reader, 'api-gateway', gateway);
  const routed = entry === undefined ? [] : apiGatewayConfig(entry, edgeEntriesOf(reader)).Upstreams.map(({ Service }) => Service);
  return [...new Set([...findGatewayServices(reader, gateway).map(({ Service }) => Service.Name), ...routed])];
}

/** The services behind a gateway that the caller may read, also those without instances. */
export function* summarizeGateway(
  reader: StateReader,
  gateway: string,
  place: IngressPlace,
  context: ReadContext,
): Steps<ServiceSummary[]> {
  const { datacenter, domain = 'consul', altDomain = '' } = place;
  const domains = altDomain === '' ? [domain] : [domain, altDomain];
  const links = Map.groupBy(findGatewayServices(reader, gateway), ({ Service }) => Service.Name);
  const summaries: ServiceSummary[] = [];
  yield;
  for (const name of findServicesBehind(reader, gateway)) {
    yield;
    if (isHidden(context, 'service', name)) continue;
    const tallies = yield* tallyServices(reader, reader.find(servicesTable, 'service', foldName(name)), context);
    const defaultHosts = domains.map((each) => `${name}.ingress.${datacenter}.${each}`);
    const Addresses = (links.get(name) ?? []).flatMap(({ Port, Hosts = defaultHosts }) =>
      Port === undefined ? [] : Hosts.map((host) => `${host.replace(/\.$/, '')}:${Port}`),
    );
    const summary = summarize(tallies.get(foldName(name)) ?? emptyTally(name));
    summaries.push(Addresses.length === 0 ? summary : { ...summary, GatewayConfig: { Addresses } });
  }
  return summaries;
}
