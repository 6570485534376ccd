import { countOf, type CheckRun, periodOf } from '../check-run.ts';
import type { Facts } from '../facts.ts';

/** A snapshot is late when the schedule has missed one, as for the alert `LictorSnapshotOld`. */
const MAX_AGE_IN_INTERVALS = 2;

export function checkSnapshots(facts: Facts, checkRun: CheckRun): string {
  const serverNames = new Set(checkRun.read(facts.members)?.flatMap(({ name, isServer }) => (isServer ? [name] : [])));
  const servers = checkRun.readAnswers(facts.survey, (node) => serverNames.has(node));
  const intervalMs = Math.max(0, ...servers.map(({ vitals }) => vitals.snapshotIntervalMs));
  if (intervalMs === 0) return 'no schedule is configured';
  for (const { node, vitals } of servers) {
    if (vitals.snapshotIntervalMs > 0) continue;
    const problem = 'The server has no schedule as others have, so no snapshots are taken while it leads.';
    checkRun.add('warning', node, problem, 'Give it the same block `snapshots`, and restart it.');
  }
  const status = checkRun.read(facts.schedule);
  if (status === undefined) return '';
  const { last, failures, error } = status;
  const remedy =
    "Check that the destination exists and has room, and that the servers may write, read, list and delete there. The leader's log has more.";
  if (failures > 0) {
    const problem = `The schedule has failed ${countOf(failures, 'time')} in a row${last === null ? ', and has never succeeded' : ''}: ${error}`;
    checkRun.add(last === null ? 'critical' : 'warning', 'cluster', problem, remedy);
  }
  if (last === null) {
    if (failures === 0) checkRun.leaveUnchecked('the first snapshot has not been taken yet');
    return '';
  }
  const ageMs = Math.max(0, facts.nowMs - last.takenAtMs);
  if (ageMs > MAX_AGE_IN_INTERVALS * intervalMs) {
    const problem = `The last verified snapshot is ${periodOf(ageMs)} old, and one is due every ${periodOf(intervalMs)}: ${last.location}`;
    checkRun.add('critical', 'cluster', problem, `Save one now with \`lictor snapshot save\`. ${remedy}`);
  }
  return `the last verified one is ${periodOf(ageMs)} old: ${last.location}`;
}
