import { seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Retries } from './retries.ts';
import type { ServerClient } from './server-client.ts';
import { findServer } from './server-search.ts';
import { DEFAULT_DATAPLANE_SETTINGS } from './settings.ts';

const [A, B, C, RESOLVED] = ['127.0.0.1', '127.0.0.2', '127.0.0.3', '127.0.0.4'];

/** Starts a search among fake servers. Those that have no state are silent. */
function search(states: Record<string, 'up' | 'refusing'>, known: readonly string[], avoided: readonly string[] = []) {
  const clock = new FakeClock();
  const settings = { ...DEFAULT_DATAPLANE_SETTINGS, addresses: RESOLVED };
  const deps = { settings, clock, random: seededRandom(1), logger: silentLogger, metrics: silentMetrics };
  const stopped = new AbortController();
  onTestFinished(() => stopped.abort());
  const seen = { found: '', dials: 0, open: new Set<string>() };
  const connect = (host: string): ServerClient => {
    seen.dials++;
    seen.open.add(host);
    const call = () =>
      new Promise((resolve, reject) => {
        if (states[host] === 'up') resolve({});
        if (states[host] === 'refusing') reject(new Error('refused'));
      });
    return { host, call, close: () => seen.open.delete(host) } as unknown as ServerClient;
  };
  const options = { known, avoided: new Set(avoided), retries: new Retries(deps), signal: stopped.signal };
  findServer({ ...options, connect, onError: () => undefined }, deps).then(
    ({ host }) => (seen.found = host),
    () => undefined,
  );
  return { clock, seen };
}

describe('the search for a server', () => {
  it('does not wait for silent addresses, and closes their connections', async () => {
    const { clock, seen } = search({ [C]: 'up' }, [A, B, C]);
    await clock.advance(250);
    expect([seen.found, [...seen.open]]).toEqual([C, [C]]);
  });

  it('resolves the name while the known addresses are silent', async () => {
    const { clock, seen } = search({ [RESOLVED]: 'up' }, [A, B, C], [A]);
    await clock.advance(150);
    await expect.poll(() => seen.found).toBe(RESOLVED);
  });

  it('returns to the server that it has left only when no other answers', async () => {
    const { clock, seen } = search({ [A]: 'up', [B]: 'refusing' }, [A, B], [A]);
    await clock.advance(450);
    expect(seen.found).toBe('');
    await clock.advance(200);
    expect(seen.found).toBe(A);
  });

  it('slows down in a long outage, and still finds a server within a twentieth of its length', async () => {
    const states: Record<string, 'up' | 'refusing'> = { [A]: 'refusing' };
    const { clock, seen } = search(states, [A]);
    await clock.advance(30_000);
    expect(seen.dials).toBeLessThan(150);
    states[A] = 'up';
    await clock.advance(1500);
    expect(seen.found).toBe(A);
  });
});
