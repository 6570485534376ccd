import { readFile, statfs } from 'node:fs/promises';
import { cpus, freemem, totalmem, uptime } from 'node:os';
import { type Clock, type Logger, messageOf, type Metrics, type Timer } from '@lictor/base';

/** The time that one processor has spent in each state since the host started, in any unit. `total` includes all other states. */
export type CpuTimes = Readonly<Record<'user' | 'system' | 'idle' | 'iowait' | 'total', number>>;

/** The figures of the operating system. */
export interface HostReader {
  /** The text of a file in /proc; undefined where there is none. */
  proc(name: 'stat' | 'meminfo'): Promise<string | undefined>;
  statfs(path: string): Promise<Readonly<Record<'bsize' | 'blocks' | 'bfree' | 'bavail' | 'files' | 'ffree', number>>>;
}

export interface HostMetricsDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Default: this machine. */
  readonly host?: HostReader;
}

const REPORT_MS = 10_000;
const BOOT: CpuTimes = { user: 0, system: 0, idle: 0, iowait: 0, total: 0 };
const THIS_HOST: HostReader = {
  proc: (name) => readFile(`/proc/${name}`, 'latin1').catch(() => undefined),
  statfs: (path) => statfs(path),
};

/** Sets the gauges `host.*` (`telemetry.enable_host_metrics`). A figure that the system does not have is left out. */
export class HostMetrics {
  readonly #dataDir: string | null;
  readonly #deps: HostMetricsDeps;
  readonly #host: HostReader;
  #lastTimes: ReadonlyMap<string, CpuTimes> = new Map();
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(dataDir: string | null, deps: HostMetricsDeps) {
    this.#dataDir = dataDir;
    this.#deps = deps;
    this.#host = deps.host ?? THIS_HOST;
  }

  /** Resolves after the first report. The next one is planned only then, so a disk that hangs does not collect waiting calls. */
  async start(): Promise<void> {
    const { clock, logger } = this.#deps;
    const reports = [this.#reportUptime(), this.#reportMemory(), this.#reportProcessors(), this.#reportDisk()];
    for (const outcome of await Promise.allSettled(reports)) {
      if (outcome.status === 'rejected') logger.debug('a figure of the host cannot be read', { error: messageOf(outcome.reason) });
    }
    if (!this.#isStopped) this.#timer = clock.setTimer(REPORT_MS, () => void this.start());
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  async #reportUptime(): Promise<void> {
    this.#set('host', { uptime: Math.floor(uptime()) });
  }

  async #reportMemory(): Promise<void> {
    const meminfo = await this.#host.proc('meminfo');
    const { total, available, free, used } = meminfo === undefined ? memoryOfNode() : parseMeminfo(meminfo);
    this.#set('host.memory', { total, available, free, used, used_percent: percent(used, total) });
  }

  /** The shares cover the time since the last report, or at first since the host started. */
  async #reportProcessors(): Promise<void> {
    const stat = await this.#host.proc('stat');
    const times = stat === undefined ? timesOfNode() : parseStat(stat);
    for (const [cpu, now] of times) {
      const last = this.#lastTimes.get(cpu) ?? BOOT;
      const share = (state: keyof CpuTimes): number => percent(now[state] - last[state], now.total - last.total);
      const idle = share('idle');
      this.#set('host.cpu', { total: 100 - idle, idle, user: share('user'), system: share('system'), iowait: share('iowait') }, { cpu });
    }
    this.#lastTimes = times;
  }

  async #reportDisk(): Promise<void> {
    const path = this.#dataDir;
    if (path === null) return;
    const { bsize, blocks, bfree, bavail, files, ffree } = await this.#host.statfs(path);
    const [used, available] = [(blocks - bfree) * bsize, bavail * bsize];
    // As in df(1), the blocks that are reserved for root count neither as used nor as available.
    const shares = { used_percent: percent(used, used + available), inodes_percent: percent(files - ffree, files) };
    this.#set('host.disk', { size: blocks * bsize, used, available, ...shares }, { path });
  }

  #set(group: string, values: Readonly<Record<string, number>>, labels?: Readonly<Record<string, string>>): void {
    for (const [name, value] of Object.entries(values)) {
      if (Number.isFinite(value)) this.#deps.metrics.setGauge(`${group}.${name}`, value, labels);
    }
  }
}

type Memory = Readonly<Record<'total' | 'available' | 'free' | 'used', number>>;

/** Buffers and caches do not count as used, as in Consul. */
function parseMeminfo(text: string): Memory {
  const fields = new Map([...text.matchAll(/^(\w+): +(\d+) kB$/gm)].map(([, name, kibibytes]) => [name, Number(kibibytes) * 1024]));
  const bytes = (field: string): number => fields.get(field) ?? Number.NaN;
  const [total, free] = [bytes('MemTotal'), bytes('MemFree')];
  const used = total - free - bytes('Buffers') - bytes('Cached') - (bytes('SReclaimable') || 0);
  return { total, available: bytes('MemAvailable'), free, used };
}

function memoryOfNode(): Memory {
  const [total, available] = [totalmem(), freemem()];
  return { total, available, free: Number.NaN, used: total - available };
}

/** Reads the rows of proc_stat(5). The times of guests, which follow the first eight, are part of `user` and `nice` already. */
function parseStat(text: string): Map<string, CpuTimes> {
  const rows = [...text.matchAll(/^(cpu\d+) (.+)$/gm)].map(([, cpu = '', columns = '']) => {
    const times = columns.split(' ', 8).map(Number);
    const [user = 0, , system = 0, idle = 0, iowait = 0] = times;
    return [cpu, { user, system, idle, iowait, total: times.reduce((sum, time) => sum + time, 0) }] as const;
  });
  return new Map(rows);
}

function timesOfNode(): Map<string, CpuTimes> {
  return new Map(
    cpus().map(({ times: { user, nice, sys, idle, irq } }, number) => [
      `cpu${number}`,
      { user, system: sys, idle, iowait: Number.NaN, total: user + nice + sys + idle + irq },
    ]),
  );
}

function percent(part: number, whole: number): number {
  return (100 * part) / whole;
}
