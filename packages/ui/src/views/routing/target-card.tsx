import { Facts, NO_VALUE } from '../../components/values.tsx';
import { formatWeight } from './chain.ts';
import { Healthy, Latency, RealShare, Success } from './figures.tsx';
import { type Measure, targetName } from './measure.ts';
import { type ShiftTarget, weightOf } from './shift-draft.ts';

interface Props {
  readonly measure: Measure<ShiftTarget>;
  readonly weight: string;
  /** A typed weight leaves the others alone, and the slider moves them too. */
  readonly onType: (text: string) => void;
  readonly onSlide: (percent: number) => void;
}

/** The weight of one target, beside the figures by which it is judged. */
export function TargetCard({ measure, weight, onType, onSlide }: Props) {
  const { target, received } = measure;
  const name = targetName(target);
  return (
    <div class="card target-card" role="group" aria-label={name}>
      <div>
        <div class="row">
          <h2>{name}</h2>
          <span>
            {target.isNew && <span class="badge plain">new subset</span>}
            <Healthy {...measure} />
          </span>
        </div>
        <code class="subset-filter">{target.place ? `in ${target.place}` : target.filter || 'all instances'}</code>
      </div>
      <div class="weight">
        <input
          type="range"
          min={0}
          max={100}
          aria-label={`Shift to ${name}`}
          value={weightOf(weight) ?? 0}
          onInput={(event) => onSlide(event.currentTarget.valueAsNumber)}
        />
        <input
          inputMode="decimal"
          autocomplete="off"
          aria-label={`Weight of ${name}`}
          aria-invalid={weightOf(weight) === undefined}
          value={weight}
          onInput={(event) => onType(event.currentTarget.value)}
        />
        %
      </div>
      <Facts
        of={{
          'Stored weight': target.split ? formatWeight(target.split.Weight) : NO_VALUE,
          'Real share': <RealShare of={received} />,
          Success: <Success of={received} />,
          P50: <Latency ms={received?.latencyMs?.P50} />,
          P99: <Latency ms={received?.latencyMs?.P99} />,
        }}
      />
    </div>
  );
}
