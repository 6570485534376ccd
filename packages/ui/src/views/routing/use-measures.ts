import type { CheckServiceNode, ObservedTraffic } from '@lictor/protocol/internal';
import { useLiveEach } from '../../api/live.ts';
import { choice } from '../../api/location.ts';
import { path } from '../../text/path.ts';
import { measure, type Measures, type Target } from './measure.ts';

/** Servers keep the counts of instances for 15 minutes. */
export const SHARE_PERIODS = { '1m': 'Last minute', '5m': 'Last 5 minutes', '15m': 'Last 15 minutes' };
/** Each target takes up to two of the 32 paths that one event stream may watch, and the page needs others. */
const MAX_TARGETS = 10;

export function periodChoice() {
  return choice('period', SHARE_PERIODS, '5m');
}

export interface LiveMeasures<T extends Target> extends Measures<T> {
  readonly isLoading: boolean;
  /** The instances of all targets have arrived. Their calls may still be loading, as after a change of the period. */
  readonly knowsInstances: boolean;
  /** The token may not see all instances, so a target may have more than it shows. */
  readonly isFiltered: boolean;
}

/** Follows the instances and the calls of some targets. The servers apply each filter, as they do for the callers' proxies. */
export function useMeasures<T extends Target>(targets: readonly T[]): LiveMeasures<T> {
  const [period] = periodChoice();
  const local = targets.filter(({ place }) => place === undefined);
  const followed = local.slice(0, MAX_TARGETS);
  const members = useLiveEach<CheckServiceNode[]>(
    followed.map(({ service, filter }) => path`/v1/health/connect/${service}?filter=${filter}`),
  );
  const traffic = useLiveEach<ObservedTraffic>(
    followed.map(({ service }) => path`/v1/connect/traffic?destination=${service}&window=${period}&instances`),
  );
  const measures = measure(
    targets.map((target) => {
      const position = followed.indexOf(target);
      return { target, members: members[position]?.value, traffic: traffic[position]?.value };
    }),
  );
  const answers = [...members, ...traffic];
  const notes = [
    ...measures.notes,
    ...new Set(answers.filter(({ error }) => error !== '').map(({ error }) => `Some figures cannot be read: ${error}`)),
    ...(local.length > MAX_TARGETS ? [`Only the first ${MAX_TARGETS} targets are measured.`] : []),
  ];
  return {
    ...measures,
    notes,
    isLoading: answers.some(({ status }) => status === 0),
    knowsInstances: members.every(({ status }) => status !== 0),
    isFiltered: members.some(({ isFiltered }) => isFiltered),
  };
}
