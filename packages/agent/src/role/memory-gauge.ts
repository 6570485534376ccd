import { existsSync, readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { measureMemory, runInNewContext } from 'node:vm';
import { lazyValue } from '@lictor/base';
import { loadMallocTrim, withoutWarnings } from '@lictor/base/system';
import type { MemoryGauge } from '@lictor/server/internal';

const MIB = 1024 * 1024;
/** V8 counts its young generation in the limit of the heap, but lasting data cannot use it. It has at most this size by default. */
const YOUNG_BYTES = 96 * MIB;
/** The allocator is asked to give memory back when it keeps this much more than it did after the last time. */
const TRIM_BYTES = 32 * MIB;
/** The limit of a container can change while it runs. Finding it takes several files, and a busy server is measured 50 times a second. */
const LIMIT_EVERY_MS = 500;
/** A burst has made V8 hold this much more than before, and at least this share more. It has ended when a second changes little. */
const BURST = { bytes: 48 * MIB, share: 0.25, calmBytes: 2 * MIB } as const;

/**
 * Measures this process against the limit of V8's heap, and against that of its control group or machine.
 *
 * The allocator keeps much of what the program has freed, and uses it again. So the use of the process is what V8 holds now, in its heap and in
 * buffers, plus the distance between the peaks of that and of the resident memory.
 */
export function systemMemoryGauge(): MemoryGauge {
  const oldSpaceBytes = oldSpaceFlag([process.env['NODE_OPTIONS'] ?? '', ...process.execArgv].join(' '));
  const machineBytes = totalmem() || Number.MAX_SAFE_INTEGER;
  let collect: NodeJS.GCFunction | undefined;
  let [resident, peakResident, peakHeld] = [0, 0, 0];
  let limitBytes = machineBytes;
  let limitReadMs = -Infinity;
  const mallocTrim = lazyValue(loadMallocTrim);
  let leastSlack = Infinity;
  // A measurement makes V8 collect the whole heap within 20 s, in small steps. `gc` would stop the process until it has finished.
  const collectAfterBurst = collectorAfterBursts(() => withoutWarnings(measureMemory));
  return {
    read: () => {
      const { used_heap_size: heap, heap_size_limit: heapLimit, external_memory: buffers } = getHeapStatistics();
      try {
        resident = residentBytes();
        if (performance.now() - limitReadMs >= LIMIT_EVERY_MS) {
          limitBytes = Math.min(groupLimitBytes() || machineBytes, machineBytes);
          limitReadMs = performance.now();
        }
      } catch {
        // Without a free descriptor the last readings stand.
      }
      peakResident = Math.max(peakResident, resident);
      peakHeld = Math.max(peakHeld, heap + buffers);
      const estimate = heap + buffers + Math.max(0, peakResident - peakHeld);
      return [
        { kind: 'heap', usedBytes: heap, limitBytes: oldSpaceBytes ?? Math.round(heapLimit - Math.min(YOUNG_BYTES, heapLimit / 4)) },
        { kind: 'process', usedBytes: Math.min(resident, estimate), limitBytes },
      ];
    },
    collect: () => {
      // A changed flag makes V8 refuse cached code, so it is set only when it is needed.
      if (collect === undefined) setFlagsFromString('--expose-gc');
      collect ??= runInNewContext('gc') as NodeJS.GCFunction;
      collect();
      // Buffers are freed by another thread, for which the next collection waits.
      collect({ type: 'minor' });
    },
    trim: () => {
      const { total_physical_size: heap, used_heap_size: used, external_memory: buffers } = getHeapStatistics();
      collectAfterBurst(used + buffers);
      const slack = resident - heap - buffers;
      leastSlack = Math.min(leastSlack, slack);
      if (slack - leastSlack < TRIM_BYTES) return;
      mallocTrim()();
      leastSlack = Infinity;
    },
  };
}

/**
 * V8 collects when the program allocates, so a server that has become idle would keep the garbage of its last burst.
 * @returns the function that is told once a second how many bytes V8 holds
 */
export function collectorAfterBursts(collect: () => Promise<unknown>): (heldBytes: number) => void {
  let [least, last] = [Infinity, 0];
  let isCollecting = false;
  const collected = (): void => void ([least, isCollecting] = [Infinity, false]);
  return (held) => {
    const isCalm = Math.abs(held - last) < BURST.calmBytes;
    [least, last] = [Math.min(least, held), held];
    if (isCollecting || !isCalm || held - least < Math.max(BURST.bytes, BURST.share * least)) return;
    isCollecting = true;
    collect().then(collected, collected);
  };
}

/** Returns the size that the last `--max-old-space-size` among Node's options sets. */
function oldSpaceFlag(options: string): number | undefined {
  const mebibytes = Number([...options.matchAll(/--max[-_]old[-_]space[-_]size[= ](\d+)/g)].at(-1)?.[1] ?? 0);
  return mebibytes > 0 ? mebibytes * MIB : undefined;
}

/** Returns 0 without a limit. With version 1 of control groups Node reports the soft limit, which a process may exceed, so the file is read here. */
function groupLimitBytes(): number {
  const group = process.platform === 'linux' ? /^\d+:memory:(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] : undefined;
  if (group === undefined) return process.constrainedMemory();
  // A container sees its own group as the root.
  const file = [group, ''].map((folder) => `/sys/fs/cgroup/memory${folder}/memory.limit_in_bytes`).find((path) => existsSync(path));
  return file === undefined ? 0 : Number(readFileSync(file, 'utf8'));
}

/** On Linux this leaves out mapped files, such as the program and LevelDB's tables, because the system takes those pages back. */
function residentBytes(): number {
  const kibibytes = process.platform === 'linux' ? /^RssAnon:\s*(\d+)/m.exec(readFileSync('/proc/self/status', 'latin1'))?.[1] : undefined;
  return kibibytes === undefined ? process.memoryUsage.rss() : Number(kibibytes) * 1024;
}
