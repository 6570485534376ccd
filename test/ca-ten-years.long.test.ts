import { isDeepStrictEqual } from 'node:util';
import { FakeServerRpc, readReply } from '@lictor/api/internal/testing';
import { seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { Cache, LeafManager } from '@lictor/client-agent/internal/testing';
import { createTestConfig } from '@lictor/config/internal/testing';
import { allowAll } from '@lictor/mesh/internal';
import { splitPemBundle, TrustBundle, verifyPeer } from '@lictor/pki/internal';
import { type CaRoots, type IssuedCert, NO_TOKEN } from '@lictor/protocol/internal';
import {
  caRequest,
  caRootsIndex,
  createCaHarness,
  IntermediateProvider,
  IntermediateStore,
  readCaConfig,
  readPublicRoots,
} from '@lictor/server/internal/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

// The real CA and the real caches of three agents live through ten years. Most of each step passes as on a machine that sleeps, by a jump of
// the wall clock, because the agents' timers alone would fire 60 million times.

const HOUR_MS = 3600_000;
const DAY_MS = 24 * HOUR_MS;
/** A leaf is renewed when 90 % of its life have passed at the latest, so steps have to be shorter than the rest. */
const STEPS_PER_LEAF = 12;
const DAYS_PER_LEADER = 97;
const DAYS_OF_STALE_ROOTS = 10;
const LIFETIMES = { LeafCertTTL: '1440h', IntermediateCertTTL: '4320h', RootCertTTL: '17520h', CSRMaxPerSecond: 0 };

/** What the operator changes, by day. */
const CHANGES = new Map([
  [1100, caRequest({ ...LIFETIMES, PrivateKeyType: 'rsa', PrivateKeyBits: 2048 })],
  [1400, caRequest({ ...LIFETIMES, PrivateKeyBits: 384 }, { Provider: 'external' })],
  [2500, caRequest({ ...LIFETIMES, LeafCertTTL: '72h', IntermediateCertTTL: '216h' }, { Provider: 'external' })],
  [2520, caRequest(LIFETIMES, { Provider: 'external' })],
  [3200, caRequest({ ...LIFETIMES, PrivateKeyBits: 384 })],
]);

/** The replicated state, and the CA of the server that leads at the moment. */
class Servers {
  readonly harness = createCaHarness();
  readonly #external = new IntermediateStore();
  ca = this.#createCa();

  async changeLeader(): Promise<void> {
    this.ca.stop();
    this.ca = this.#createCa();
    await this.ca.start();
  }

  /** Lets the hourly maintenance run. The unchanged configuration changes nothing, but waits for that run to end. */
  async maintain(): Promise<void> {
    await this.harness.clock.advance(HOUR_MS);
    const { Provider, Config } = readCaConfig(this.harness.reader()) ?? expect.unreachable();
    await this.ca.configure(caRequest(Config, { Provider }));
  }

  #createCa() {
    return this.harness.createCa(
      { caConfig: caRequest(LIFETIMES) },
      (dependencies) => new Map([['external', () => new IntermediateProvider(dependencies, this.#external)]]),
    );
  }
}

/** An agent's cache, with the roots and the leaf that a proxy would watch in it. */
class Agent {
  readonly clock = new FakeClock();
  readonly service: string;
  roots: CaRoots | undefined;
  leaf: IssuedCert | undefined;
  #published: { readonly index: number; readonly roots: CaRoots } | undefined;
  #news = Promise.withResolvers<void>();

  constructor(service: string, seed: number, servers: Servers) {
    this.service = service;
    const server = new FakeServerRpc({
      'ConnectCA.Sign': ({ csr }) => servers.ca.sign(csr, allowAll),
      'ConnectCA.Roots': async (_request, { query }) => {
        while (this.#published === undefined || this.#published.index <= (query?.minIndex ?? 0)) await this.#news.promise;
        return readReply(this.#published.roots, { index: this.#published.index });
      },
    });
    const deps = { server, clock: this.clock, random: seededRandom(seed), logger: silentLogger, metrics: silentMetrics };
    const cache = new Cache(deps);
    const config = createTestConfig();
    cache.serveLeaves(new LeafManager({ ...deps, cache, config: () => config, registeredName: (name) => name }));
    onTestFinished(() => cache.stop());
    const options = { token: NO_TOKEN, signal: new AbortController().signal };
    cache.watch('ConnectCA.Roots', {}, options, ({ value }) => void (this.roots = value));
    cache.watch('ConnectCA.Leaf', { service }, options, ({ value }) => void (this.leaf = value));
  }

  /** Lets the agent's blocking query see the present roots. */
  publish({ harness }: Servers): void {
    this.#published = { index: caRootsIndex(harness.reader()), roots: readPublicRoots(harness.reader()) };
    this.#news.resolve();
    this.#news = Promise.withResolvers();
  }

  /** Moves the agent's timers until it has the published roots, and no leaf whose renewal is overdue. */
  settle(): Promise<void> {
    const check = async (): Promise<void> => {
      await this.clock.advance(10_000);
      const [fromMs, untilMs] = [Date.parse(this.leaf?.ValidAfter ?? ''), Date.parse(this.leaf?.ValidBefore ?? '')];
      const isFresh = this.clock.now() < fromMs + 0.9 * (untilMs - fromMs);
      if (!isFresh || !isDeepStrictEqual(this.roots, this.#published?.roots)) throw new Error(`${this.service} has not renewed`);
    };
    return vi.waitFor(check, { interval: 1, timeout: 60_000 });
  }

  /** Verifies a peer's leaf with this agent's roots, as a proxy does. @returns why it is refused */
  refusalOf(peer: Agent, nowMs: number): string | undefined {
    const { TrustDomain, Roots } = this.roots ?? expect.unreachable();
    const roots = new TrustBundle([{ trustDomain: TrustDomain, rootPems: Roots.map(({ RootCert }) => RootCert) }]);
    const [leafDer = Buffer.alloc(0), ...intermediatesDer] = splitPemBundle(peer.leaf?.CertPEM ?? '');
    const verdict = verifyPeer({ leafDer, intermediatesDer, roots, nowMs });
    return verdict.ok ? undefined : `${this.service} refuses ${peer.service}: ${JSON.stringify(verdict)}`;
  }
}

describe('ten years of a mesh', () => {
  it('fail no connection, with renewals, rotations, other key types and providers, new leaders, and an agent with stale roots', async () => {
    const servers = new Servers();
    const { clock, logger } = servers.harness;
    servers.harness.raiseFeatureLevel();
    await servers.ca.start();
    onTestFinished(() => servers.ca.stop());
    const agents = ['web', 'api', 'late'].map((service, seed) => new Agent(service, seed, servers));
    const [web = expect.unreachable(), api = expect.unreachable(), late = expect.unreachable()] = agents;
    const startMs = clock.now();
    const today = (): number => (clock.now() - startMs) / DAY_MS;
    const changes = new Map(CHANGES);
    const refusals: string[] = [];
    const connect = (): void => {
      for (const [one, other] of [
        [web, api],
        [api, late],
        [late, web],
      ] as const) {
        const refusal = one.refusalOf(other, clock.now());
        if (refusal !== undefined) refusals.push(`day ${today().toFixed(1)}: ${refusal}`);
      }
    };
    let leaders = 1;
    let rotated = { id: servers.harness.activeRoot().ID, day: Number.NEGATIVE_INFINITY };

    while (today() < 3653) {
      for (const [day, request] of changes) if (today() >= day && changes.delete(day)) await servers.ca.configure(request);
      if (today() >= leaders * DAYS_PER_LEADER) await servers.changeLeader().then(() => leaders++);
      await servers.maintain();
      if (servers.harness.activeRoot().ID !== rotated.id) rotated = { id: servers.harness.activeRoot().ID, day: today() };
      for (const agent of agents) {
        if (agent !== late || today() > rotated.day + DAYS_OF_STALE_ROOTS) agent.publish(servers);
        agent.clock.jumpWallClock(clock.now() - agent.clock.now());
        await agent.settle();
      }
      connect();
      // The configured lifetime counts too, because a renewal that is under way may bring such a leaf at any moment.
      const { Config } = readCaConfig(servers.harness.reader()) ?? expect.unreachable();
      const livesMs = agents.map(({ leaf }) => Date.parse(leaf?.ValidBefore ?? '') - Date.parse(leaf?.ValidAfter ?? ''));
      const stepMs = Math.min(Number.parseInt(String(Config['LeafCertTTL']), 10) * HOUR_MS, ...livesMs) / STEPS_PER_LEAF;
      clock.jumpWallClock(stepMs - HOUR_MS);
    }

    const count = (message: string): number => logger.lines.filter((line) => line.message === message).length;
    expect(refusals).toEqual([]);
    expect(logger.lines.filter(({ level }) => level === 'warn' || level === 'error')).toEqual([]);
    expect(count('CA rotated to new root under provider')).toBe(4);
    expect(count('root certificate was about to expire and has been renewed')).toBeGreaterThanOrEqual(3);
    expect(count('generated new intermediate certificate')).toBeGreaterThanOrEqual(15);
    expect(servers.harness.roots().length).toBeLessThanOrEqual(2);
  });
});
