import { describeDiskFault, type ServerVitals } from '@lictor/protocol/internal';
import { countOf, type CheckRun, sizeOf } from '../check-run.ts';
import type { Facts } from '../facts.ts';

const GIB = 1024 ** 3;
/** A disk is short of space below both limits, so that neither a large disk with a small share nor a small empty one counts. */
const LIMITS = [
  { severity: 'critical', share: 0.03, bytes: GIB },
  { severity: 'warning', share: 0.1, bytes: 10 * GIB },
] as const;
const MIN_FREE_INODES = 1000;
/** A solid-state disk syncs in about a millisecond, and a spinning one in ten. */
const SLOW_MS = { warning: 50, critical: 1000 } as const;

const FREE_SPACE = 'Free space or enlarge the disk. Delete nothing inside of `data_dir`.';
const REMEDIES: Readonly<Record<string, string>> = {
  ENOSPC: FREE_SPACE,
  EDQUOT: 'Raise the quota, or delete files of the same user outside of `data_dir`.',
  EFBIG: 'Raise the limit of file sizes (`ulimit -f`).',
  EMFILE: 'Raise the limit of open files (`ulimit -n`, or `LimitNOFILE` of systemd).',
  ENFILE: 'Raise `fs.file-max`.',
};

export function checkDisks(facts: Facts, checkRun: CheckRun): string {
  const answers = checkRun.readAnswers(facts.survey);
  for (const { node, isServer, vitals } of answers) {
    if (vitals.server !== undefined) checkWrites(node, vitals.server, checkRun);
    if (vitals.diskError !== '') {
      const problem = `The file system of its \`data_dir\` cannot be examined: ${vitals.diskError}.`;
      // A disk that answers late may only be busy.
      const severity = vitals.diskError === 'ETIMEDOUT' ? 'warning' : 'critical';
      checkRun.add(severity, node, problem, 'Check that the folder exists, and that its disk is mounted and answers.');
    }
    if (vitals.disk === null) continue;
    const { freeBytes, totalBytes, freeInodes, totalInodes } = vitals.disk;
    const harm = isServer ? 'A server with a full disk cannot write its log.' : 'An agent with a full disk cannot store registrations.';
    const limit = LIMITS.find(({ share, bytes }) => freeBytes < Math.min(bytes, share * totalBytes));
    if (limit !== undefined) {
      const problem = `Only ${sizeOf(freeBytes)} of ${sizeOf(totalBytes)} are free for its \`data_dir\`. ${harm}`;
      checkRun.add(limit.severity, node, problem, FREE_SPACE);
    }
    if (freeInodes < Math.min(MIN_FREE_INODES, totalInodes / 10)) {
      const problem = `Only ${freeInodes} of ${totalInodes} inodes are free for its \`data_dir\`. ${harm}`;
      checkRun.add(freeInodes === 0 ? 'critical' : 'warning', node, problem, 'Delete files that nothing needs, outside of `data_dir`.');
    }
  }
  const disks = answers.filter(({ vitals }) => vitals.disk !== null).length;
  return disks === 0 ? 'no agent has a data_dir' : `there is room on ${countOf(disks, 'disk')}`;
}

function checkWrites(node: string, { logFault, snapshotFault, logWriteMs }: ServerVitals, checkRun: CheckRun): void {
  const remedyOf = (fault: string): string => REMEDIES[fault] ?? "Read the server's log and that of its kernel, and repair the disk.";
  if (logFault !== '') {
    const problem = `It cannot write its Raft log, and takes no part: ${describeDiskFault(logFault)}.`;
    checkRun.add('critical', node, problem, `${remedyOf(logFault)} The server then returns by itself.`);
  } else if (snapshotFault !== '') {
    const problem = `Its last Raft snapshot has failed, so its log keeps growing: ${describeDiskFault(snapshotFault)}.`;
    checkRun.add('warning', node, problem, remedyOf(snapshotFault));
  }
  if (logWriteMs >= SLOW_MS.warning) {
    const problem = `Its disk is slow: a write of the Raft log takes ${logWriteMs} ms, and each commit waits for the disks of a majority.`;
    const remedy = 'Give `data_dir` a faster disk, or one that nothing else uses. On a cloud volume, raise the limit of I/O operations.';
    checkRun.add(logWriteMs >= SLOW_MS.critical ? 'critical' : 'warning', node, problem, remedy);
  }
}
