import { FakeServerRpc, readReply, writeReply } from '@lictor/api/internal/testing';
import { seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { createTestConfig } from '@lictor/config/internal/testing';
import { parseCsr } from '@lictor/pki/internal';
import { type CaRoots, isSameName, LictorError, NO_TOKEN, Secret } from '@lictor/protocol/internal';
import { afterEach, describe, expect, it } from 'vitest';
import { Cache } from '../cache/index.ts';
import { NO_JITTER } from '../testing/random.ts';
import { LeafManager } from './manager.ts';

const HOUR_MS = 3_600_000;
const TRUST_DOMAIN = '11111111-2222-3333-4444-555555555555.consul';

/** A CA whose certificates are plain texts, because these tests concern only their dates. */
class FakeCa {
  readonly csrs: string[] = [];
  readonly #waiting = new Set<() => void>();
  root = 'root-1';
  rootIndex = 5;
  failure: LictorError | undefined;
  #serial = 100;
  readonly server: FakeServerRpc;

  constructor(clock: FakeClock, lifeMs: number) {
    this.server = new FakeServerRpc({
      'ConnectCA.Roots': async (_request, { query, signal }) => {
        while ((query?.minIndex ?? 0) >= this.rootIndex) {
          await new Promise<void>((resolve, reject) => {
            this.#waiting.add(resolve);
            signal?.addEventListener('abort', () => reject(new LictorError('cancelled', 'gone')), { once: true });
          });
        }
        const roots: CaRoots = { ActiveRootID: this.root, TrustDomain: TRUST_DOMAIN, Roots: [] };
        return readReply(roots, { index: this.rootIndex });
      },
      'ConnectCA.Sign': ({ csr }) => {
        if (this.failure !== undefined) throw this.failure;
        this.csrs.push(csr);
        this.#serial += 1;
        return writeReply({
          SerialNumber: String(this.#serial),
          CertPEM: `cert ${this.#serial}`,
          Service: 'web',
          ValidAfter: new Date(clock.now() - 60_000).toISOString(),
          ValidBefore: new Date(clock.now() - 60_000 + lifeMs).toISOString(),
          CreateIndex: this.#serial,
          ModifyIndex: this.#serial,
        });
      },
    });
  }

  rotate(): void {
    this.root = 'root-2';
    this.rootIndex += 1;
    for (const wake of this.#waiting) wake();
    this.#waiting.clear();
  }
}

const running: Cache[] = [];
afterEach(() => {
  for (const cache of running.splice(0)) cache.stop();
});

function setUp(lifeMs = 72 * HOUR_MS, registered: string[] = []) {
  const clock = new FakeClock();
  const ca = new FakeCa(clock, lifeMs);
  const cache = new Cache({ server: ca.server, clock, random: NO_JITTER, metrics: silentMetrics });
  const registeredName = (name: string): string | undefined =>
    registered.find((own) => own === name) ?? registered.find((own) => isSameName(own, name));
  const deps = { server: ca.server, cache, clock, random: seededRandom(3), logger: silentLogger, metrics: silentMetrics };
  cache.serveLeaves(new LeafManager({ ...deps, config: () => createTestConfig(), registeredName }));
  running.push(cache);
  const get = (extra = {}) => cache.get('ConnectCA.Leaf', { service: 'web' }, { token: NO_TOKEN, ...extra });
  return { clock, ca, cache, get };
}

/** Waits for signatures while the clock stands still, because key generation takes real time. */
async function signatures(ca: FakeCa, count: number, clock: FakeClock): Promise<void> {
  await expect.poll(() => ca.csrs.length).toBe(count);
  await clock.advance(0);
}

describe('leaves', () => {
  it('are issued on demand, once for all callers, with a key of the agent', async () => {
    const { ca, cache, get } = setUp();
    expect(cache.entryCount).toBe(0);
    const [first, second] = await Promise.all([get(), get()]);
    expect(first?.value.CertPEM).toBe('cert 101');
    expect(second?.value).toBe(first?.value);
    expect(first?.value.PrivateKeyPEM).toContain('BEGIN EC PRIVATE KEY');
    expect(ca.csrs).toHaveLength(1);
    expect(parseCsr(ca.csrs[0] ?? '').type).toBe('ec');
    expect(JSON.stringify(ca.server.calls)).not.toContain('PRIVATE KEY');
    expect((await get()).hit).toBe(true);
    // The cache contains the leaf and the roots.
    expect(cache.entryCount).toBe(2);
  });

  it('are shared by all spellings of a name, and contain the registered one', async () => {
    const registered: string[] = [];
    const { ca, cache } = setUp(72 * HOUR_MS, registered);
    const get = async (service: string): Promise<string> =>
      (await cache.get('ConnectCA.Leaf', { service }, { token: NO_TOKEN })).value.CertPEM;
    const names = (): readonly string[] => ca.csrs.map((csr) => /svc\/(billing)/i.exec(parseCsr(csr).raw.toString('latin1'))?.[1] ?? '');
    expect([await get('BILLING'), await get('billing')]).toEqual(['cert 101', 'cert 101']);
    expect(names()).toEqual(['BILLING']);
    registered.push('billing');
    expect([await get('Billing'), await get('BILLING'), await get('billing')]).toEqual(['cert 102', 'cert 102', 'cert 102']);
    expect(names()).toEqual(['BILLING', 'billing']);
  });

  it('of two registered spellings of a name are separate, also for callers that wait', async () => {
    const { ca, cache, clock } = setUp(72 * HOUR_MS, ['Billing', 'billing']);
    const get = (service: string, extra = {}) => cache.get('ConnectCA.Leaf', { service }, { token: NO_TOKEN, ...extra });
    const [first, second] = await Promise.all([get('Billing'), get('billing')]);
    const waiting = ['Billing', 'billing'].map((service, index) =>
      get(service, { minIndex: [first, second][index]?.value.ModifyIndex, maxWaitMs: 60_000 }),
    );
    await clock.advance(60_000);
    expect(await Promise.all(waiting)).toMatchObject([{ value: first?.value }, { value: second?.value }]);
    expect(ca.csrs).toHaveLength(2);
  });

  it('are renewed for a watch after a service with capitals has been deregistered', async () => {
    const registered = ['Billing'];
    const { cache, clock } = setUp(HOUR_MS, registered);
    const seen: unknown[] = [];
    cache.listen('ConnectCA.Leaf', { service: 'Billing' }, { token: NO_TOKEN }, ({ value }) => void seen.push(value?.CertPEM));
    await expect.poll(() => seen).toEqual(['cert 101']);
    registered.pop();
    await clock.advance(HOUR_MS);
    await expect.poll(() => seen).toEqual(['cert 101', 'cert 102']);
  });

  it('reach a watch when another caller has already got the registered spelling', async () => {
    const registered: string[] = [];
    const { cache, clock } = setUp(HOUR_MS, registered);
    const seen: unknown[] = [];
    cache.listen('ConnectCA.Leaf', { service: 'billing' }, { token: NO_TOKEN }, ({ value }) => void seen.push(value?.CertPEM));
    await expect.poll(() => seen).toEqual(['cert 101']);
    registered.push('Billing');
    await cache.get('ConnectCA.Leaf', { service: 'Billing' }, { token: NO_TOKEN });
    await clock.advance(5_000);
    expect(seen).toEqual(['cert 101', 'cert 102']);
  });

  it('belong to one token each', async () => {
    const { ca, get } = setUp();
    const mine = await get({ token: new Secret('a') });
    const yours = await get({ token: new Secret('b') });
    expect(mine.value.CertPEM).not.toBe(yours.value.CertPEM);
    expect(ca.csrs).toHaveLength(2);
  });

  it('are renewed before 73 hours have passed, and blocked callers get the new one', async () => {
    const { clock, ca, get } = setUp();
    const { meta } = await get();
    const blocked = get({ minIndex: meta.index, maxWaitMs: 100 * HOUR_MS });
    await clock.advance(0.6 * 72 * HOUR_MS - 120_000);
    expect(ca.csrs).toHaveLength(1);
    await clock.advance(73 * HOUR_MS - 0.6 * 72 * HOUR_MS);
    await signatures(ca, 2, clock);
    expect((await blocked).value.CertPEM).toBe('cert 102');
  });

  it('are renewed at once when the machine slept at the time of renewal', async () => {
    const { clock, ca, get } = setUp();
    await get();
    clock.jumpWallClock(80 * HOUR_MS);
    await clock.advance(5_000);
    await signatures(ca, 2, clock);
    expect((await get()).value.CertPEM).toBe('cert 102');
  });

  it('are replaced once, and not in a loop, when the clock is set back', async () => {
    const { clock, ca, get } = setUp();
    await get();
    clock.jumpWallClock(-48 * HOUR_MS);
    await clock.advance(5_000);
    await signatures(ca, 2, clock);
    await clock.advance(10 * 60_000);
    expect(ca.csrs).toHaveLength(2);
  });

  it('follow a new root within 30 seconds', async () => {
    const { clock, ca, get } = setUp();
    await get();
    await clock.advance(1_000);
    ca.rotate();
    await clock.advance(30_000);
    await signatures(ca, 2, clock);
    expect((await get()).value.CertPEM).toBe('cert 102');
    await clock.advance(60_000);
    expect(ca.csrs).toHaveLength(2);
  });

  it('follow a root that changed while they were being signed', async () => {
    const { clock, ca, get } = setUp();
    await get();
    const renewed = get({ token: new Secret('second') });
    ca.rotate();
    await renewed;
    await clock.advance(30_000);
    await signatures(ca, 4, clock);
    await clock.advance(60_000);
    expect(ca.csrs).toHaveLength(4);
  });

  it('are watched like other entries: with errors, renewals and the registered name', async () => {
    const registered: string[] = [];
    const { clock, ca, cache } = setUp(72 * HOUR_MS, registered);
    const ended = new AbortController();
    const seen: (string | undefined)[] = [];
    ca.failure = new LictorError('unavailable', 'away');
    cache.watch('ConnectCA.Leaf', { service: 'WEB' }, { token: NO_TOKEN, signal: ended.signal }, ({ value, error }) => {
      seen.push(value?.CertPEM ?? error?.message);
    });
    await expect.poll(() => seen).toEqual(['away']);
    ca.failure = undefined;
    await clock.advance(5_000);
    await signatures(ca, 1, clock);
    await expect.poll(() => seen).toEqual(['away', 'cert 101']);
    registered.push('Web');
    await clock.advance(5_000);
    await signatures(ca, 2, clock);
    expect(parseCsr(ca.csrs[1] ?? '').raw.toString('latin1')).toContain('svc/Web');
    await expect.poll(() => seen).toEqual(['away', 'cert 101', 'cert 102']);
    await clock.advance(72 * HOUR_MS);
    await signatures(ca, 3, clock);
    await expect.poll(() => seen).toEqual(['away', 'cert 101', 'cert 102', 'cert 103']);
    ended.abort();
    await clock.advance(150 * HOUR_MS);
    expect(cache.entryCount).toBe(0);
  });

  it('stay in use when a renewal fails, and are requested again after a rate limit', async () => {
    const { clock, ca, get } = setUp();
    await get();
    ca.failure = new LictorError('rate-limited', 'Rate limit reached, try again later');
    clock.jumpWallClock(70 * HOUR_MS);
    await clock.advance(60_000);
    expect((await get()).value.CertPEM).toBe('cert 101');
    ca.failure = undefined;
    await clock.advance(60_000);
    await signatures(ca, 2, clock);
  });

  it('report the first failure to the caller, and the next caller tries again', async () => {
    const { ca, cache, get } = setUp();
    ca.failure = new LictorError('rate-limited', 'Rate limit reached, try again later');
    await expect(get()).rejects.toMatchObject({ code: 'rate-limited' });
    expect(cache.entryCount).toBe(1);
    ca.failure = undefined;
    expect((await get()).value.CertPEM).toBe('cert 101');
  });

  it('refuse names that a SPIFFE ID cannot contain', async () => {
    const { cache } = setUp();
    await expect(cache.get('ConnectCA.Leaf', { service: 'a b' }, { token: NO_TOKEN })).rejects.toMatchObject({ code: 'invalid-argument' });
    await expect(cache.get('ConnectCA.Leaf', { service: '' }, { token: NO_TOKEN })).rejects.toMatchObject({
      message: 'URI must be either service, agent, server, or kind',
    });
  });

  it('are dropped 72 hours after their last use', async () => {
    const { clock, cache, get } = setUp(1_000 * HOUR_MS);
    await get();
    await clock.advance(72 * HOUR_MS + 120_000);
    // The leaf used the roots until then, so their own 72 hours begin now.
    expect(cache.entryCount).toBe(1);
    await clock.advance(73 * HOUR_MS);
    expect(cache.entryCount).toBe(0);
  });

  it('is dropped after ten minutes when its service has left the agent', async () => {
    const registered = ['web'];
    const { clock, cache, get } = setUp(1_000 * HOUR_MS, registered);
    await get();
    await clock.advance(HOUR_MS);
    await get();
    registered.pop();
    await clock.advance(590_000);
    expect(cache.entryCount).toBe(2);
    await clock.advance(20_000);
    expect(cache.entryCount).toBe(1);
  });
});
