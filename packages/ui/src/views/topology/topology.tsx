import type { ObservedTraffic, TrafficEdge } from '@lictor/protocol';
import type { ListedService } from '@lictor/protocol/internal';
import { foldName } from '@lictor/protocol/service-name';
import { useMemo, useState } from 'preact/hooks';
import { useLive } from '../../api/live.ts';
import { link } from '../../api/location.ts';
import { settings, token } from '../../api/session.ts';
import { Select } from '../../components/fields.tsx';
import { Graph, type GraphEdge, type GraphNode } from '../../components/graph.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Notice, Status, Time, toneOf } from '../../components/values.tsx';
import { formatCount, formatLatency, formatRoughly } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { SERVICES, worstOf } from '../catalog/summaries.ts';
import { describePair, type Pair, queryOf, sourceOf } from '../intentions/pair.ts';
import { EdgePanel } from './edge-panel.tsx';
import { callsOf, edgesAround, edgesToDraw } from './select-edges.ts';

const WINDOWS = { '5m': 'Last 5 minutes', '15m': 'Last 15 minutes', '1h': 'Last hour' };
const HOPS = { '1': '1 hop', '2': '2 hops', '3': '3 hops', Infinity: 'All hops' };
/** The message for an empty graph, by how much the token's rules hide. */
const WITHOUT_EDGES = {
  none: 'No calls in this period. An edge appears with its first call through the mesh.',
  some: 'No calls that your token may see in this period.',
  all: 'Your token may see no calls. It needs service:read on both services of an edge.',
};

/** The calls that proxies and programs have reported, in the whole mesh or around one service. */
export function Topology({ service }: { service?: string }) {
  const [period, setPeriod] = useState<keyof typeof WINDOWS>('1h');
  const [hops, setHops] = useState<keyof typeof HOPS>('1');
  const [selected, select] = useState<Pair>();
  const answer = useLive<ObservedTraffic>(path`/v1/connect/traffic?window=${period}&service=${hops === '1' ? (service ?? '') : ''}`);
  const services = useLive<ListedService[]>(SERVICES);
  const health = useMemo(
    () => new Map(services.value?.filter(({ PeerName }) => !PeerName).map((each) => [foldName(each.Name), worstOf(each)])),
    [services.value],
  );
  // Servers do not tell a caller without a token that something is hidden.
  const isAnonymous = settings.value.ACLsEnabled && token.value === '';
  const knowsAllServices = services.status === 200 && !services.isFiltered && !isAnonymous;
  const all = answer.value?.Edges ?? [];
  const edges = service === undefined ? all : edgesAround(all, service, Number(hops));
  const drawn = edgesToDraw(edges);
  const nodeOf = (name: string, peer?: string): GraphNode => {
    if (peer) return { id: `peer:${peer}/${name}`, title: name, detail: `at peer ${peer}` };
    const detail = health.get(foldName(name)) ?? (knowsAllServices ? 'not registered' : 'health unknown');
    return { id: name, title: name, detail, tone: toneOf(detail), href: link('services', name, 'topology'), isSelected: name === service };
  };
  const nodes = new Map(
    drawn.flatMap((edge) => [nodeOf(edge.Source, edge.SourcePeer), nodeOf(edge.Destination)]).map((node) => [node.id, node]),
  );
  const lines = drawn.map(
    (edge): GraphEdge => ({
      ...lineOf(edge),
      isSelected: selected !== undefined && queryOf(selected) === queryOf(edge),
      onSelect: () => select(edge),
    }),
  );
  return (
    <>
      <div class="row">
        <Select label="Period" value={period} onChange={setPeriod} options={WINDOWS} />
        {service !== undefined && <Select label="Distance" value={hops} onChange={setHops} options={HOPS} />}
      </div>
      {answer.value?.Hidden === 'some' && !answer.isFiltered && <Notice tone="warn">Edges may be hidden from your token.</Notice>}
      <Loaded answer={answer} what="edges">
        {({ Truncated, Hidden }) =>
          edges.length === 0 ? (
            <p class="empty">{WITHOUT_EDGES[Hidden ?? 'none']}</p>
          ) : (
            <>
              {Truncated && <Notice tone="warn">The servers have reached a limit, so edges may be missing.</Notice>}
              {drawn.length < edges.length && (
                <Notice>
                  {drawn.length} of {formatCount(edges.length)} edges are drawn: those in trouble, then the busiest. Open a service to see
                  its surroundings.
                </Notice>
              )}
              <Graph label="Topology" nodes={[...nodes.values()]} edges={lines} />
              {selected && <EdgePanel key={queryOf(selected)} pair={selected} period={period} />}
              <Table what="edges" rows={edges} columns={edgeColumns(select)} id={idOf} />
            </>
          )
        }
      </Loaded>
    </>
  );
}

function idOf(edge: TrafficEdge): string {
  return `${queryOf(edge)} ${edge.Protocol}`;
}

function lineOf(edge: TrafficEdge): GraphEdge {
  const line = { id: idOf(edge), from: sourceOf(edge), to: edge.Destination };
  const { LastOutcome, LastDenial, LatencyMs, Errors } = edge;
  if (LastOutcome !== 'allowed')
    return {
      ...line,
      tone: toneOf(LastOutcome),
      title: LastOutcome,
      detail: LastDenial ? `by ${LastDenial.Rule ?? 'default policy'}` : 'rule is hidden',
    };
  // Permissions may deny some requests of an edge whose last one has passed.
  const withoutErrors = edge.Denied === 0 ? 'no errors' : `${formatRoughly(edge.Denied)} denied`;
  const title = `${formatRoughly(callsOf(edge))} ${edge.Protocol === 'http' ? 'req' : 'conn'}${LatencyMs ? `, ${formatLatency(LatencyMs.P50)}` : ''}`;
  return {
    ...line,
    title,
    detail: Errors === 0 ? withoutErrors : `${formatRoughly((100 * Errors) / Math.max(Errors, callsOf(edge)))} % errors`,
  };
}

function edgeColumns(select: (pair: Pair) => void): readonly Column<TrafficEdge>[] {
  return [
    {
      name: 'Edge',
      value: describePair,
      cell: (edge) => (
        <button type="button" onClick={() => select(edge)}>
          {describePair(edge)}
        </button>
      ),
    },
    {
      name: 'Last call',
      value: ({ LastOutcome }) => LastOutcome,
      cell: (edge) => (
        <>
          <Status is={edge.LastOutcome} /> <Time at={edge.LastSeen} />
        </>
      ),
    },
    { name: 'Protocol', value: ({ Protocol }) => Protocol },
    ...(['Allowed', 'Denied', 'Audited', 'Errors'] as const).map(
      (name): Column<TrafficEdge> => ({ name, value: (edge) => edge[name], cell: (edge) => formatCount(edge[name]) }),
    ),
    ...(['P50', 'P99'] as const).map(
      (name): Column<TrafficEdge> => ({
        name,
        value: ({ LatencyMs }) => LatencyMs?.[name] ?? 0,
        cell: ({ LatencyMs }) => LatencyMs && formatLatency(LatencyMs[name]),
      }),
    ),
  ];
}
