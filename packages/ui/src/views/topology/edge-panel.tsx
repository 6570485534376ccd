import { describeRule } from '@lictor/mesh/browser/internal';
import type { ObservationPeriod, ObservedTraffic, TrafficEdge } from '@lictor/protocol/internal';
import { Radio } from 'lucide';
import { useState } from 'preact/hooks';
import { useLive } from '../../api/live.ts';
import { choice, link, withParameters } from '../../api/location.ts';
import { Chart } from '../../components/chart.tsx';
import { Icon } from '../../components/icon.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { Facts, Status, Time } from '../../components/values.tsx';
import { formatShare } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { Explanation } from '../intentions/explanation.tsx';
import { describePair, type Pair } from '../intentions/pair.ts';
import { VerdictActions } from '../intentions/write.tsx';
import { PERIODS } from './address.ts';
import { VERDICTS } from './condition.ts';
import type { Edge } from './mesh.ts';
import { ConditionBadge, FigureFacts, Panel } from './panel.tsx';
import { MINUTE_MS, minutesOf } from './series.ts';

/** One edge with its figures, the buttons that allow and deny it, and the reason for what happens to it. */
export function EdgePanel({ edge: { pair, calls, figures, verdict, condition }, onClose }: { edge: Edge; onClose: () => void }) {
  const [isExplained, setExplained] = useState(false);
  const denial = calls.find(({ LastDenial }) => LastDenial)?.LastDenial;
  return (
    <Panel title={describePair(pair)} onClose={onClose}>
      <div>
        <ConditionBadge of={condition} />
        {calls.map(({ Protocol }) => (
          <Status is={Protocol} />
        ))}
      </div>
      {figures === undefined ? (
        <p class="muted">This upstream is declared, and had no call in this period.</p>
      ) : (
        <FigureFacts of={figures} />
      )}
      <Facts
        of={{
          'Intentions now': verdict && <Status is={VERDICTS[verdict]} />,
          'Last denial': denial && (
            <>
              <Time at={denial.At} />, by {denial.Rule ? 'the intention' : 'the'} {describeRule(denial)}
            </>
          ),
        }}
      />
      <div class="row">
        <a class="button" href={withParameters(link('services', pair.Destination, 'tap'), { source: pair.Source })}>
          <Icon of={Radio} /> Tap
        </a>
        <button type="button" aria-expanded={isExplained} onClick={() => setExplained(!isExplained)}>
          Explain
        </button>
        <VerdictActions pair={pair} />
      </div>
      {isExplained && <Explanation pair={pair} />}
      {figures && <History pair={pair} />}
    </Panel>
  );
}

function History({ pair }: { pair: Pair }) {
  const [period] = choice('period', PERIODS, '5m');
  // The parameter selects only services of this cluster.
  const source = pair.SourcePeer ? '' : pair.Source;
  const answer = useLive<ObservedTraffic>(
    path`/v1/connect/traffic?window=${period}&source=${source}&destination=${pair.Destination}&series`,
  );
  const isOfPair = ({ Source, SourcePeer }: TrafficEdge): boolean =>
    SourcePeer === pair.SourcePeer && (source !== '' || Source === pair.Source);
  return (
    <Loaded answer={answer} what="charts">
      {(traffic) => traffic.Edges.filter(isOfPair).map((calls) => <Charts calls={calls} period={traffic} />)}
    </Loaded>
  );
}

function Charts({ calls: { Series, Protocol }, period }: { calls: TrafficEdge; period: ObservationPeriod }) {
  if (Series === undefined) return null;
  const { startMs, perSecond, errors, denied } = minutesOf(Series, period);
  const [unit, seconds] = Math.max(...perSecond) < 1 ? (['minute', 60] as const) : (['second', 1] as const);
  const time = { startMs, stepMs: MINUTE_MS };
  return (
    <>
      <Chart
        {...time}
        title={`${Protocol === 'http' ? 'Requests' : 'Connections'} per ${unit}`}
        values={perSecond.map((rate) => rate * seconds)}
      />
      {errors.some(Boolean) && <Chart {...time} title="Errors" tone="bad" values={errors} format={formatShare} />}
      {denied.some(Boolean) && <Chart {...time} title="Denied" tone="warn" values={denied} format={formatShare} />}
    </>
  );
}
