import { type Check, countOf } from '../examination.ts';

const MIB = 1024 ** 2;
const GIB = 1024 ** 3;
/** A disk is short of space below both limits, so that neither a large disk with a small share nor a small empty one counts. */
const LIMITS = [
  { severity: 'critical', share: 0.03, bytes: GIB },
  { severity: 'warning', share: 0.1, bytes: 10 * GIB },
] as const;
const MIN_FREE_INODES = 1000;

export const checkDisks: Check = (facts, examination) => {
  const answers = examination.readAnswers(facts.survey);
  for (const { node, isServer, vitals } of answers) {
    if (vitals.diskError !== '') {
      const problem = `The file system of its \`data_dir\` cannot be examined: ${vitals.diskError}.`;
      // A disk that answers late may only be busy.
      const severity = vitals.diskError === 'ETIMEDOUT' ? 'warning' : 'critical';
      examination.add(severity, node, problem, 'Check that the folder exists, and that its disk is mounted and answers.');
    }
    if (vitals.disk === null) continue;
    const { freeBytes, totalBytes, freeInodes, totalInodes } = vitals.disk;
    const harm = isServer ? 'A server with a full disk cannot write its log.' : 'An agent with a full disk cannot store registrations.';
    const limit = LIMITS.find(({ share, bytes }) => freeBytes < Math.min(bytes, share * totalBytes));
    if (limit !== undefined) {
      const problem = `Only ${sizeOf(freeBytes)} of ${sizeOf(totalBytes)} are free for its \`data_dir\`. ${harm}`;
      examination.add(limit.severity, node, problem, 'Free space or enlarge the disk. Delete nothing inside of `data_dir`.');
    }
    if (freeInodes < Math.min(MIN_FREE_INODES, totalInodes / 10)) {
      const problem = `Only ${freeInodes} of ${totalInodes} inodes are free for its \`data_dir\`. ${harm}`;
      examination.add(freeInodes === 0 ? 'critical' : 'warning', node, problem, 'Delete files that nothing needs, outside of `data_dir`.');
    }
  }
  const disks = answers.filter(({ vitals }) => vitals.disk !== null).length;
  return disks === 0 ? 'no agent has a data_dir' : `there is room on ${countOf(disks, 'disk')}`;
};

function sizeOf(bytes: number): string {
  return bytes < GIB ? `${Math.round(bytes / MIB)} MiB` : `${(bytes / GIB).toFixed(1)} GiB`;
}
