import type { ObservedTraffic, TrafficEdge } from '@lictor/protocol';
import { useEffect, useRef, useState } from 'preact/hooks';
import { useLive } from '../../api/live.ts';
import { Loaded } from '../../components/loaded.tsx';
import { Section } from '../../components/page.tsx';
import { Facts, Time, type Tone } from '../../components/values.tsx';
import { formatCount, formatLatency } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { Explanation } from '../intentions/explanation.tsx';
import { describePair, type Pair, queryOf } from '../intentions/pair.ts';
import { VerdictActions } from '../intentions/write.tsx';
import { callsOf } from './select-edges.ts';

/** One edge with its figures, the buttons that allow and deny it, and the reason for what happens to it. */
export function EdgePanel({ pair, period }: { pair: Pair; period: string }) {
  const panel = useRef<HTMLDivElement>(null);
  const [isExplained, setExplained] = useState(false);
  // The parameter selects only services of this cluster.
  const source = pair.SourcePeer ? '' : pair.Source;
  const traffic = useLive<ObservedTraffic>(
    path`/v1/connect/traffic?window=${period}&source=${source}&destination=${pair.Destination}&series`,
  );
  // This also scrolls to the panel, which may lie below a tall drawing.
  useEffect(() => panel.current?.focus(), []);
  const explain = (
    <button type="button" aria-expanded={isExplained} onClick={() => setExplained(!isExplained)}>
      Explain
    </button>
  );
  return (
    <div class="card padded" ref={panel} tabIndex={-1}>
      <Section
        title={describePair(pair)}
        actions={
          <>
            {explain}
            <VerdictActions pair={pair} />
          </>
        }
      >
        {isExplained && <Explanation pair={pair} />}
        <Loaded answer={traffic} what="figures">
          {({ Edges }) => Edges.filter((edge) => queryOf(edge) === queryOf(pair)).map((edge) => <Figures edge={edge} />)}
        </Loaded>
      </Section>
    </div>
  );
}

function Figures({ edge }: { edge: TrafficEdge }) {
  const { LatencyMs, LastDenial, Series } = edge;
  return (
    <>
      <Facts
        of={{
          [edge.Protocol === 'http' ? 'Requests' : 'Connections']: formatCount(callsOf(edge)),
          Denied: formatCount(edge.Denied),
          Audited: formatCount(edge.Audited),
          Errors: formatCount(edge.Errors),
          P50: LatencyMs && formatLatency(LatencyMs.P50),
          P99: LatencyMs && formatLatency(LatencyMs.P99),
          'Last denial': LastDenial && (
            <>
              <Time at={LastDenial.At} />: {LastDenial.Reason}
            </>
          ),
        }}
      />
      {Series && <Chart {...Series} />}
    </>
  );
}

function Chart({ Calls, Denied, Errors }: NonNullable<TrafficEdge['Series']>) {
  const most = Math.max(1, ...Calls);
  const bars = (tone: Tone, counts: readonly number[]) =>
    counts.map((count, minute) => <rect class={tone} x={minute} y={1 - count / most} width={0.8} height={count / most} />);
  return (
    <figure>
      <svg class="chart" viewBox={`0 0 ${Calls.length} 1`} preserveAspectRatio="none" aria-hidden="true">
        {bars('plain', Calls)}
        {bars(
          'warn',
          Errors.map((count, minute) => count + (Denied[minute] ?? 0)),
        )}
        {bars('bad', Denied)}
      </svg>
      <figcaption>Calls in each minute, up to {formatCount(most)}. Errors are amber, and denials red.</figcaption>
    </figure>
  );
}
