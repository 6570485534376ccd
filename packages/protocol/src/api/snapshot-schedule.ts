import { type Immutable, type Infer, integer, nullable, object, string } from '../schema/index.ts';

/** What the schedule of snapshots has done so far, whichever servers have led. */
export const scheduleStatus = object({
  /** The newest snapshot that was read back and verified. */
  last: nullable(object({ location: string(), takenAtMs: integer() })),
  /** The number of attempts in a row that have failed, and the error of the last of them with the name of its server. */
  failures: integer(0),
  error: string(),
});
export type ScheduleStatus = Immutable<Infer<typeof scheduleStatus>>;
