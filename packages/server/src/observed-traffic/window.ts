import { LictorError } from '@lictor/protocol/internal';

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const RETENTION_MS = 168 * HOUR_MS;

/** The buckets that a query reads. They cover at least the requested time, because the first bucket is included whole. */
export interface TrafficWindow {
  readonly startMs: number;
  /** The first hour bucket; undefined for a window of up to an hour, which is counted by minutes. */
  readonly firstHour: number | undefined;
  /** The first minute bucket of the window, or of its last hour when the window is longer. */
  readonly firstMinute: number;
  readonly minuteCount: number;
}

export const minuteBucket = (timeMs: number): number => Math.floor(timeMs / MINUTE_MS);
export const hourBucket = (timeMs: number): number => Math.floor(timeMs / HOUR_MS);

/** @throws LictorError `invalid-argument` */
export function windowUntil(nowMs: number, lengthMs = HOUR_MS): TrafficWindow {
  if (lengthMs <= 0 || lengthMs > RETENTION_MS) throw new LictorError('invalid-argument', 'window must be above 0 and at most 168h');
  const firstMinute = minuteBucket(nowMs - Math.min(lengthMs, HOUR_MS));
  const firstHour = lengthMs > HOUR_MS ? hourBucket(nowMs - lengthMs) : undefined;
  const startMs = firstHour === undefined ? firstMinute * MINUTE_MS : firstHour * HOUR_MS;
  return { startMs, firstHour, firstMinute, minuteCount: minuteBucket(nowMs) - firstMinute + 1 };
}
