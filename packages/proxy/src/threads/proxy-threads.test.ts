import type { Socket } from 'node:net';
import { silentLogger } from '@lictor/base';
import { canMoveSockets, systemClock, systemRandom, THREAD_CALM_MS, THREAD_SAMPLE_MS } from '@lictor/base/system';
import { FakeClock, FakeThreads } from '@lictor/base/testing';
import { closed } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runContained } from '../runtime/faults.ts';
import type { ServiceContext } from '../runtime/service-context.ts';
import { probe } from '../testing/callee.ts';
import { ThreadedSidecar } from '../testing/threaded.ts';
import { ProxyThreads } from './proxy-threads.ts';
import { serveReplicas } from './replica.ts';

/** Starts a sidecar with open HTTP connections, in a process whose load and time the test sets. */
async function startWith(connections: number, isContained = false) {
  const clock = new FakeClock();
  const system = new FakeThreads(clock, { min: 1, max: 2 }, (port) => serveReplicas(port, { clock: systemClock, random: systemRandom }));
  const threads = new ProxyThreads(system, { clock, logger: silentLogger });
  onTestFinished(() => threads.stop());
  threads.start();
  const sidecar = await new Promise<ThreadedSidecar>((resolve, reject) => {
    const start = (): void => resolve(ThreadedSidecar.start(threads));
    if (isContained) runContained(reject, start);
    else start();
  });
  sidecar.callee.respond = (_, response) => void response.writeHead(204).end();
  const sockets: Socket[] = [];
  while (sockets.length < connections) sockets.push(await sidecar.dial());
  for (const socket of sockets) await probe(socket);
  const run = async (load: number, durationMs: number): Promise<void> => {
    system.load = load;
    for (let passedMs = 0; passedMs < durationMs; passedMs += THREAD_SAMPLE_MS) await clock.advance(THREAD_SAMPLE_MS);
  };
  return { system, sidecar, sockets, run };
}

describe.runIf(canMoveSockets())("a proxy's threads", () => {
  it('do not start for an idle proxy, or for a load on a single connection', async () => {
    const { system, run } = await startWith(1);
    await run(0, 10_000);
    await run(1, 10_000);
    expect(system.running).toHaveLength(0);
  });

  it.each([
    ['a sidecar', false],
    ['a node proxy', true],
  ])(
    "start under load in %s, take over the application's connections, and give them back after a calm with every count",
    async (_where, isContained) => {
      const { system, sidecar, sockets, run } = await startWith(4, isContained);
      const inMain = (): number => [...(sidecar.observed as ServiceContext).upstreamStats.values()][0]?.totals().active ?? 0;
      let receivedBytes = sockets.reduce((sum, { bytesRead }) => sum + bytesRead, 0);
      const callAll = async (): Promise<void> => {
        for (const head of await Promise.all(sockets.map((socket) => probe(socket)))) receivedBytes += head.length;
      };
      await run(0.5, 10_000);
      expect(system.running).toHaveLength(0);
      await run(1, 2000);
      await expect.poll(() => callAll().then(inMain)).toBe(2);
      await callAll();
      await run(0, THREAD_CALM_MS);
      await expect.poll(() => run(0, 1000).then(() => system.running.length)).toBe(0);
      await callAll();
      expect(inMain()).toBe(4);
      expect(await sidecar.scrape('lictor_proxy_upstream_tx_bytes_total')).toEqual([receivedBytes]);
    },
  );

  it("get their share of the callers' connections, which are asked to connect again", async () => {
    const { sidecar, run } = await startWith(0);
    const callers = [await sidecar.call(), await sidecar.call()] as const;
    for (const socket of callers) await probe(socket);
    await run(1, 2000);
    await closed(callers[1]);
    expect(await probe(callers[0])).not.toContain('connection: close');
  });
});
