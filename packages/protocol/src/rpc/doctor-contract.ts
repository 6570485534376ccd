import type { DeniedUpstream, Excerpt, ScheduleStatus, StoppedProxy, UnusedEntry } from '../api/index.ts';
import type { Read } from './reply.ts';

/** The facts of `lictor doctor` that come from the replicated state. The servers search it, so that no agent has to fetch the catalog. */
export interface DoctorContract {
  'Doctor.StoppedProxies': Read<object, Excerpt<StoppedProxy>>;
  'Doctor.DeniedUpstreams': Read<object, Excerpt<DeniedUpstream>>;
  'Doctor.UnusedEntries': Read<object, Excerpt<UnusedEntry>>;
  'Doctor.SnapshotSchedule': Read<object, ScheduleStatus>;
}
