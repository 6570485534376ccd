import { followQuery } from '@lictor/base';
import { missedBetween, type TapFilter, type TapPage, type TapRecord } from '@lictor/protocol/internal';
import { type Answer, ApiError, type LictorClient } from '@lictor/sdk';
import { describeError } from '../../framework/command.ts';
import { withDeadline } from '../../framework/deadline.ts';

const INTERVAL_MS = 250;
const RETRY_MS = 1000;
/** Longer than the 7 s for which servers hold a call during an election, so that their own error arrives first. */
const TIMEOUT_MS = 10_000;
/** A tap that cannot be read for this long has ended. */
const OUTAGE_MS = 30_000;
/** A busy service has skipped calls on every page, so they are added up for this long. */
const SKIPPED_INTERVAL_MS = 5000;

export interface TapRequest {
  readonly destination: string;
  readonly filter: TapFilter;
  /** Gets each sentence about the state of the tap. */
  readonly notify: (message: string) => void;
}

export type TapClient = Pick<LictorClient, 'clock'> & { readonly connect: Pick<LictorClient['connect'], 'tap'> };

/** Yields the records of a tap until the signal aborts. @throws the error of the first read, of a refusal, or of a long outage */
export async function* followTap(client: TapClient, wanted: TapRequest, signal: AbortSignal): AsyncGenerator<TapRecord> {
  const { clock, connect } = client;
  const { destination, filter, notify } = wanted;
  let last: Answer<TapPage> | undefined;
  let readMs = 0;
  let state = '';
  let skipped = 0;
  let skippedReportedMs = Number.NEGATIVE_INFINITY;
  const reportState = (next: string): void => {
    if (next !== state && next !== '') notify((state = next));
  };
  const reportSkipped = (): void => {
    if (skipped === 0) return;
    notify(`${skipped} ${skipped === 1 ? 'call was' : 'calls were'} skipped. A narrower filter shows more of those that it selects.`);
    [skipped, skippedReportedMs] = [0, clock.monotonic()];
  };
  const query = {
    // The last index is sent after a failure too, and after an index that went back, because a read without one has no records.
    ask: () =>
      withDeadline(clock, TIMEOUT_MS, signal, (limit) =>
        connect.tap(destination, { ...filter, index: last?.meta.index ?? 0, signal: limit }),
      ),
    cursorOf: () => 0,
    idleIntervalMs: INTERVAL_MS,
    onFailure: (error: unknown) => {
      const isRefusal = error instanceof ApiError && error.status < 500 && error.status !== 429;
      if (last === undefined || isRefusal || clock.monotonic() - readMs > OUTAGE_MS) throw error;
      reportState(`The tap is interrupted, and is tried again: ${describeError(error)}`);
      return RETRY_MS;
    },
  };
  try {
    for await (const { answer } of followQuery(query, clock, signal)) {
      const page = answer.value;
      if (last !== undefined && last.value.Since !== page.Since) notify('The tap has begun again, so calls may be missing.');
      if (last !== undefined) skipped += missedBetween(last.value, page);
      last = answer;
      reportState(describeInstances(destination, page));
      if (clock.monotonic() - skippedReportedMs >= SKIPPED_INTERVAL_MS) reportSkipped();
      yield* page.Records;
      readMs = clock.monotonic();
    }
  } finally {
    reportSkipped();
  }
}

/** Empty while instances still have time to answer. */
function describeInstances(destination: string, { Instances, Tapped, Silent }: TapPage): string {
  if (Instances === 0) return `${destination} has no instance in the mesh. Waiting for one.`;
  if (Tapped === Instances) return `Tapping ${Instances} ${Instances === 1 ? 'instance' : 'instances'} of ${destination}.`;
  if (Silent.length === 0) return '';
  const names = Silent.map(({ Node, Instance }) => (Node === '' ? Instance : `${Instance} on ${Node}`));
  if (Instances - Tapped > Silent.length) names.push('others');
  const reason = 'a proxy that is down, is too old, or reports no traffic cannot be tapped';
  return `Tapping ${Tapped} of ${Instances} instances of ${destination}. No answer from ${names.join(', ')}: ${reason}.`;
}
