import { missedBetween, type TapPage, type TapRecord } from '@lictor/protocol/internal';

export const MAX_ROWS = 500;

export interface TapRow extends TapRecord {
  /** The position of the record among all that the log has got. */
  readonly number: number;
}

/** What the page has seen of a tap. */
export interface TapLog {
  /** The latest records, newest first. */
  readonly rows: readonly TapRow[];
  readonly received: number;
  readonly skipped: number;
  /** The tap has begun again while it was read, so an unknown number of calls is missing. */
  readonly hasGap: boolean;
  /** The page before the next one. It is absent after a pause, because the calls of a pause are not skipped ones. */
  readonly last?: TapPage | undefined;
}

export const EMPTY_LOG: TapLog = { rows: [], received: 0, skipped: 0, hasGap: false };

export function addPage({ rows, received, skipped, hasGap, last }: TapLog, page: TapPage): TapLog {
  const added = page.Records.map((record, at) => ({ ...record, number: received + at })).toReversed();
  return {
    rows: added.length === 0 ? rows : [...added, ...rows].slice(0, MAX_ROWS),
    received: received + added.length,
    skipped: skipped + (last === undefined ? 0 : missedBetween(last, page)),
    hasGap: hasGap || (last !== undefined && last.Since !== page.Since),
    last: page,
  };
}
