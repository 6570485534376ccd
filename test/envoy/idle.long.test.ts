import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startEmbeddedAgent } from '@lictor/agent/internal';
import type { Timer } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { nodeOf, sidecar, SimulatedProxy } from '@lictor/bench';
import type { ProxyReport } from '@lictor/protocol/internal';
import { aclConfig, agentConfig } from '@lictor/testing/internal/testing';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts, until } from '../support/process.ts';

const PROXIES = 40;
const MINUTE_MS = 60_000;

class CountingClock extends FakeClock {
  fired = 0;

  override setTimer(delayMs: number, callback: () => void): Timer {
    return super.setTimer(delayMs, () => {
      this.fired += 1;
      callback();
    });
  }

  async countDuring(ms: number): Promise<number> {
    this.fired = 0;
    await this.advance(ms);
    return this.fired;
  }

  /** Keeps the time moving until the work is done. */
  async during<T>(work: Promise<T>): Promise<T> {
    const state = { isDone: false };
    void Promise.allSettled([work]).then(() => (state.isDone = true));
    await until(() => this.advance(20).then(() => state.isDone));
    return work;
  }
}

it('does nothing for idle proxies between the renewals of their queries, and sends them nothing', {
  timeout: 180_000,
}, async () => {
  const clock = new CountingClock(Date.now());
  const [http = 0, server = 0, serf = 0, grpc = 0] = await freePorts(4);
  const dataDir = mkdtempSync(join(tmpdir(), 'lictor-idle-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const hcl = [
    agentConfig({ name: 'server', dataDir, ports: { http, server, serf }, expect: 1, joins: [] }),
    aclConfig('root'),
    `ports { grpc = ${grpc} }`,
    // Each token is confirmed twice in this time, so that a revocation is not missed for longer.
    'acl { token_ttl = "20m" }',
  ];
  const agent = await clock.during(startEmbeddedAgent({ hcl, machine: { clock } }));
  onTestFinished(() => clock.during(agent.stop()));
  const api = async <T>(path: string, body?: object): Promise<T> => {
    const request = { method: body ? 'PUT' : 'GET', headers: { 'x-consul-token': 'root' }, body: JSON.stringify(body) };
    return (await (await fetch(agent.httpAddress + path, request)).json()) as T;
  };
  const reports = () => api<ProxyReport[]>('/v1/agent/lictor/proxies');
  const proxies: SimulatedProxy[] = [];
  onTestFinished(() => proxies.forEach((proxy) => proxy.close()));
  const growTo = async (count: number): Promise<void> => {
    for (let at = proxies.length; at < count; at++) {
      await api('/v1/catalog/register', sidecar('web', at, '192.0.2.1'));
      const { SecretID: token } = await api<{ SecretID: string }>('/v1/acl/token', { ServiceIdentities: [{ ServiceName: 'web' }] });
      proxies.push(new SimulatedProxy(grpc, { id: `web-${at}`, node: nodeOf(at), token }));
    }
    await until(async () => (await reports()).filter(({ State }) => State === 'current').length === count);
  };

  await clock.during(growTo(1));
  const forOne = await clock.countDuring(8 * MINUTE_MS);
  await clock.during(growTo(PROXIES));
  const before = await reports();
  // Timers with jitter differ by a few, and a timer for each proxy would add at least their number.
  expect((await clock.countDuring(8 * MINUTE_MS)) - forOne).toBeLessThan(PROXIES - 1);
  await clock.advance(4 * MINUTE_MS);
  // A report has the time of the last build, and of each acknowledgement.
  expect(await reports()).toEqual(before);
});
