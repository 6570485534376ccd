import { foldName, type ServiceTopology, type TopologyNeighbour, type Upstream } from '@lictor/protocol/internal';
import { useLive } from '../../api/live.ts';
import { datacenter, link, withParameters } from '../../api/location.ts';
import { Empty } from '../../components/empty.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Notice, ServiceLink, Status } from '../../components/values.tsx';
import { formatAddress, formatJson } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { type Figures, rankOf } from '../traffic/figures.ts';
import { figureColumns, HealthBadge, TroubleBadge, useRecentCalls } from './health.tsx';
import type { Registration } from './instance-health.ts';
import { isLocal, upstreamsOf, verdictOn } from './neighbours.ts';
import { worstFirst } from './summaries.ts';

interface Row {
  readonly source: string;
  readonly upstream: Upstream;
  /** It is absent for an upstream that is elsewhere, hidden, or not registered. */
  readonly destination?: TopologyNeighbour | undefined;
  readonly figures?: Figures | undefined;
}

const COLUMNS: readonly Column<Row>[] = [
  { name: 'Upstream', value: ({ upstream }) => upstream.DestinationName, cell: ({ upstream }) => <Destination of={upstream} /> },
  { name: 'Verdict', value: ({ destination }) => destination && verdictOn(destination), cell: (row) => <Verdict {...row} /> },
  {
    name: 'Health',
    cell: ({ destination, figures }) => (
      <>
        {destination && destination.Source !== 'routing-config' && <HealthBadge of={destination} />} <TroubleBadge of={figures} />
      </>
    ),
  },
  {
    name: 'Listens on',
    cell: ({ upstream: { LocalBindSocketPath, LocalBindAddress, LocalBindPort } }) => (
      <span class="unbroken">{LocalBindSocketPath || formatAddress(LocalBindAddress || '127.0.0.1', LocalBindPort)}</span>
    ),
  },
  ...figureColumns<Row>(),
];

/** The upstreams that the proxies of one instance declare. */
export function Upstreams({ proxies }: { proxies: readonly Registration[] }) {
  const upstreams = proxies.flatMap(({ Service }) => Service.Proxy.Upstreams ?? []);
  return (
    <>
      {proxies.some(({ Service }) => Service.Proxy.Mode === 'transparent') && (
        <Notice>The proxy is transparent, so it reaches every service that intentions allow without declaring it.</Notice>
      )}
      {upstreams.length > 0 ? (
        <UpstreamTable source={proxies[0]!.Service.Proxy.DestinationServiceName} upstreams={upstreams} />
      ) : (
        <Empty title="No declared upstreams">
          The list <code>proxy.upstreams</code> of a sidecar's definition gives the instance a local port for each service that it calls.
        </Empty>
      )}
    </>
  );
}

function UpstreamTable({ source, upstreams }: { source: string; upstreams: readonly Upstream[] }) {
  const topology = useLive<ServiceTopology>(path`/v1/internal/ui/service-topology/${source}?kind=`);
  const traffic = useRecentCalls(source).value;
  const destinations = new Map(topology.value?.Upstreams.map((each) => [foldName(each.Name), each]));
  const calls = new Map(traffic && upstreamsOf(source, [], traffic).map(({ name, figures }) => [foldName(name), figures]));
  const rows = upstreams.map((upstream): Row => {
    const name = foldName(upstream.DestinationName);
    return {
      source,
      upstream,
      ...(isLocal(upstream, datacenter.value) && { destination: destinations.get(name), figures: calls.get(name) }),
    };
  });
  return (
    <Loaded answer={topology} what="verdicts">
      {() => (
        <div class="stack catalog">
          <Table what="upstreams" rows={worstFirst(rows, severityOf)} columns={COLUMNS} id={({ upstream }) => formatJson(upstream)} />
          <p class="aside">The figures are those of all instances of {source} in the last 5 minutes.</p>
        </div>
      )}
    </Loaded>
  );
}

function severityOf({ destination, figures }: Row): number {
  return Math.max(rankOf(figures?.trouble ?? 'none'), rankOf(destination && verdictOn(destination) === 'denied' ? 'denied' : 'none'));
}

function Destination({ of: upstream }: { of: Upstream }) {
  const { DestinationName, DestinationType, DestinationPeer, Datacenter } = upstream;
  if (isLocal(upstream, datacenter.value)) return <ServiceLink name={DestinationName} />;
  const place = DestinationPeer ? `at peer ${DestinationPeer}` : `in ${Datacenter}`;
  return (
    <>
      {DestinationName} <span class="aside">{DestinationType === 'prepared_query' ? 'prepared query' : place}</span>
    </>
  );
}

function Verdict({ source, upstream, destination }: Row) {
  if (destination === undefined)
    return <span class="muted">{isLocal(upstream, datacenter.value) ? 'not registered, or hidden' : 'decided at the destination'}</span>;
  const explanation =
    destination.Source === 'routing-config'
      ? link('services', destination.Name, 'routing')
      : withParameters(link('topology'), { edge: `${source}/${destination.Name}` });
  return (
    <a href={explanation}>
      <Status is={verdictOn(destination)} />
    </a>
  );
}
