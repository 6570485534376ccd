import { once } from 'node:events';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { MAX_ANSWER_BYTES } from '../http.ts';
import { search } from '../testing/search.ts';
import { type Received, serve } from '../testing/server.ts';
import { discover } from './discover.ts';

function exec(script: string, signal = new AbortController().signal): Promise<readonly string[]> {
  return discover({ provider: 'exec', program: '/bin/sh', args: ['-c', script] }, { clock: new FakeClock(), env: process.env }, signal);
}

describe('exec=', () => {
  it('returns the distinct addresses that a program prints', async () => {
    expect(await exec('cat; echo 10.0.0.1 ::1; echo "[::1]:8301" 10.0.0.1')).toEqual(['10.0.0.1', '::1', '[::1]:8301']);
    expect(await exec('true')).toEqual([]);
  });

  it.each([
    ['echo 10.0.0.1 canary', /^the result has text that is not an IP address$/],
    ['echo canary >&2; exit 3', /^\/bin\/sh has failed: 3$/],
    ['exec yes 10.0.0.1', /^\/bin\/sh has failed: ERR_CHILD_PROCESS_STDIO_MAXBUFFER$/],
  ])('reports `%s` without its arguments and output', async (script, message) => {
    await expect(exec(script)).rejects.toThrow(message);
  });
});

describe('a search', () => {
  it.each([
    ['after a minute', 'no result within 60 s', (clock: FakeClock) => clock.advance(60_000)],
    ['with the agent', 'aborted', async (_clock: FakeClock, agent: AbortController) => agent.abort()],
  ])('ends %s, and closes its connection', async (_name, message, end) => {
    const asked = Promise.withResolvers<Received>();
    const { url } = await serve((request) => new Promise(() => asked.resolve(request)));
    const [clock, agent] = [new FakeClock(), new AbortController()];
    const env = { GCE_METADATA_HOST: new URL(url).host };
    const failure = discover({ provider: 'gce', args: { tag_value: 'a', endpoint: url } }, { clock, env }, agent.signal).catch(String);
    const closed = once((await asked.promise).socket, 'close');
    await end(clock, agent);
    expect(await failure).toContain(message);
    await closed;
    expect(clock.pendingTimers).toBe(0);
  });

  it('refuses an answer that is too large', async () => {
    const { url } = await serve(() => [200, 'a'.repeat(MAX_ANSWER_BYTES + 1)]);
    await expect(search(url, 'gce', { tag_value: 'a' })).rejects.toThrow('the answer is larger than');
  });

  it('follows no redirect', async () => {
    const { url, received } = await serve(() => [302, '', { location: '/elsewhere' }]);
    await expect(search(url, 'gce', { tag_value: 'a' })).rejects.toThrow(/status 302$/);
    expect(received).toHaveLength(1);
  });
});
