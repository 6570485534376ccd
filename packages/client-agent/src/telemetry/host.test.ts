import { type Metrics, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { HostMetrics, type HostReader } from './host.ts';

const MEMINFO =
  'MemTotal: 1000 kB\nMemFree: 100 kB\nMemAvailable: 600 kB\nBuffers: 50 kB\nCached: 400 kB\nSwapCached: 9 kB\nSReclaimable: 50 kB\n';

async function start(host: HostReader) {
  const clock = new FakeClock();
  const gauges: Record<string, number> = {};
  const metrics: Metrics = {
    ...silentMetrics,
    setGauge: (name, value, labels = {}) => void (gauges[[name, ...Object.values(labels)].join(' ')] = value),
  };
  await new HostMetrics('/data', { clock, logger: silentLogger, metrics, host }).start();
  return { clock, gauges };
}

describe('the metrics of the host', () => {
  it('have the shares of the last interval, memory without caches, and the disk as df shows it', async () => {
    let stat = 'cpu  9 9 9 9 9 9 9 9 9 9\ncpu0 100 0 100 800 0 0 0 0 0 0\n';
    const { clock, gauges } = await start({
      proc: (name) => Promise.resolve(name === 'stat' ? stat : MEMINFO),
      statfs: () => Promise.resolve({ bsize: 10, blocks: 110, bfree: 85, bavail: 75, files: 50, ffree: 45 }),
    });
    stat = 'cpu0 150 5 120 810 10 0 0 5 40 0\n';
    await clock.advance(10_000);
    expect(gauges).toMatchObject({
      'host.cpu.user cpu0': 50,
      'host.cpu.system cpu0': 20,
      'host.cpu.iowait cpu0': 10,
      'host.cpu.idle cpu0': 10,
      'host.cpu.total cpu0': 90,
      'host.memory.used': 400 * 1024,
      'host.memory.available': 600 * 1024,
      'host.memory.used_percent': 40,
      'host.disk.size /data': 1100,
      'host.disk.used_percent /data': 25,
      'host.disk.inodes_percent /data': 10,
    });
  });

  it('leave out what the system does not tell', async () => {
    const { gauges } = await start({ proc: () => Promise.resolve(undefined), statfs: () => Promise.reject(new Error('EIO')) });
    expect(gauges['host.memory.total']).toBeGreaterThan(0);
    expect(Object.keys(gauges).filter((name) => /iowait|free|disk/.test(name))).toEqual([]);
  });
});
