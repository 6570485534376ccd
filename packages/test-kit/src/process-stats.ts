import { readdirSync, readFileSync } from 'node:fs';

/** Measurements of a process, from Linux's /proc. */
export interface ProcessStats {
  readonly rssBytes: number;
  /** CPU time of all its threads since it started. */
  readonly cpuMs: number;
  /** The number of open file descriptors. */
  readonly handles: number;
}

/** USER_HZ is 100 on every Linux that Node runs on. */
const TICK_MS = 10;

/** @throws Error for a process that has ended, or on a system without /proc */
export function readProcessStats(pid: number): ProcessStats {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return {
    rssBytes: Number(/VmRSS:\s+(\d+) kB/.exec(status)?.[1] ?? Number.NaN) * 1024,
    cpuMs: readStat(pid).cpuMs,
    handles: readdirSync(`/proc/${pid}/fd`).length,
  };
}

/** Returns the CPU time of a process and all its children since it started, in user code and in the kernel; NaN without /proc. */
export function processTreeCpuMs(pid: number): number {
  if (process.platform !== 'linux') return Number.NaN;
  const running = readdirSync('/proc').flatMap((name) => {
    try {
      return /^\d+$/.test(name) ? readStat(Number(name)) : [];
    } catch {
      // The process has ended meanwhile.
      return [];
    }
  });
  const sumOf = (parent: ReturnType<typeof readStat>): number =>
    running.reduce((sum, child) => (child.parent === parent.pid ? sum + sumOf(child) : sum), parent.cpuMs + parent.endedChildrenMs);
  const root = running.find((entry) => entry.pid === pid);
  return root === undefined ? Number.NaN : sumOf(root);
}

function readStat(pid: number) {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The command's name, in parentheses, may contain anything, so fields are counted after it: ppid is field 4; utime, stime, and the same
  // of children that have ended, are fields 14 to 17 (proc(5)).
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const field = (number: number): number => Number(fields[number - 3]);
  return { pid, parent: field(4), cpuMs: (field(14) + field(15)) * TICK_MS, endedChildrenMs: (field(16) + field(17)) * TICK_MS };
}
