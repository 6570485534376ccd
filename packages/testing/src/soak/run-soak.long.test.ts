import { describe, expect, it } from 'vitest';
import { runSoak } from './run-soak.ts';

describe('a soak', () => {
  it('keeps every load running while a client agent restarts, and samples every run of every process', async () => {
    const events: string[] = [];
    const { reports, loads } = await runSoak({
      minutes: 0.4,
      sampleEveryMs: 500,
      restartClientEveryMs: 6_000,
      killLeaderEveryMs: 3_600_000,
      warmUpMs: 0,
      onEvent: (text) => events.push(text),
    });
    expect(loads.map(({ name, done }) => [name, done > 0])).toEqual(
      [
        'calls through sidecars',
        'writes of keys',
        'reads of keys',
        'sessions and locks',
        'registrations',
        'deployments',
        'leaves and roots',
        'blocking queries',
      ].map((name) => [name, true]),
    );
    expect(loads.find(({ name }) => name === 'calls through sidecars')).toMatchObject({ failed: 0 });
    expect(events[0]).toBe('client-1 was ended by SIGTERM, and is back');
    const names = new Set(reports.map(({ run }) => run.replace(/ \(\d+\)$/, '')));
    expect([...names].toSorted()).toEqual([
      'client-1',
      'client-2',
      'server-1',
      'server-2',
      'server-3',
      'sidecar of echo',
      'sidecar of web',
    ]);
    expect(reports.filter(({ run }) => run.startsWith('client-1')).length).toBeGreaterThan(1);
    // The probe has reported.
    const [server] = reports.filter(({ run }) => run.startsWith('server'));
    expect(server?.trends.timers?.first).toBeGreaterThan(0);
    expect(server?.trends.heapMib?.first).toBeGreaterThan(5);
    expect(reports.filter(({ run, isTooShort }) => isTooShort && run.startsWith('server'))).toEqual([]);
  });
});
