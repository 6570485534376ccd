import { freePort } from '@lictor/base/system';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startLiveAgent } from '../../testing/live-agent.ts';
import { run } from '../../testing/run.ts';
import { serveProfiles } from './pprof.ts';

describe('connect proxy -pprof-addr', () => {
  it('serves profiles on loopback while the proxy runs', async () => {
    const [agent, port] = await Promise.all([startLiveAgent(), freePort()]);
    onTestFinished(async () => void (await agent.stop()));
    const stop = new AbortController();
    let log = '';
    const options = { agent: agent.address, signal: stop.signal, onStdout: (text: string) => void (log = text) };
    const running = run(`connect proxy -service=web -pprof-addr=:${port}`, options);
    await expect.poll(() => log).toContain(`listener=pprof bind_addr=127.0.0.1:${port}`);
    const get = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${port}/debug/pprof/${path}`);
    expect(await (await get('heap?seconds=0.01')).json()).toHaveProperty('samples');
    expect(await (await get('goroutine')).json()).not.toHaveProperty('environmentVariables');
    expect([(await get('profile?seconds=301')).status, (await get('cmdline')).status]).toEqual([400, 404]);
    stop.abort();
    expect((await running).exitCode).toBe(0);
  });

  it('takes the port when its predecessor has closed it', async () => {
    const deps = { clock: new FakeClock(), logger: new MemoryLogger() };
    const messages = (): string[] => deps.logger.lines.map(({ message }) => message);
    const address = `127.0.0.1:${await freePort()}`;
    const closeFirst = serveProfiles(address, deps);
    await expect.poll(messages).toEqual(['Starting listener']);
    onTestFinished(serveProfiles(address, deps));
    await expect.poll(messages).toEqual(['Starting listener', 'pprof endpoint failed']);
    closeFirst();
    await expect
      .poll(() => deps.clock.advance(1000).then(messages))
      .toEqual(['Starting listener', 'pprof endpoint failed', 'Starting listener']);
  });

  it('only logs an address that is none', () => {
    const logger = new MemoryLogger();
    serveProfiles('nonsense', { clock: new FakeClock(), logger })();
    expect(logger.lines).toMatchObject([{ level: 'error' }]);
  });
});
