import { FakeServerRpc, readReply, writeReply } from '@lictor/api/internal/testing';
import { seededRandom, silentMetrics } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { buildRoot, generatePrivateKey, parseCsr, verifyCsr } from '@lictor/pki/internal';
import { type CaRoots, type IssuedCert, LictorError, Secret, type SignedAgentCert } from '@lictor/protocol/internal';
import { until } from '@lictor/test-kit';
import { afterEach, describe, expect, it } from 'vitest';
import { AutoEncrypt, enrollAddresses, type EnrolledIdentity } from './auto-encrypt.ts';

const HOUR_MS = 3_600_000;
const TRUST_DOMAIN = '11111111-2222-3333-4444-555555555555.consul';

/** Servers whose certificates are plain texts, because these tests concern only their dates and the way in which they are requested. */
class FakeServers {
  readonly clock = new FakeClock();
  readonly logger = new MemoryLogger();
  readonly used: EnrolledIdentity[] = [];
  /** The requests in order: `enroll <address>` or `sign`. */
  readonly asked: string[] = [];
  readonly csrs: string[] = [];
  readonly gauges = new Map<string, number>();
  /** The error of calls that use the current certificate. */
  failure: LictorError | undefined;
  addresses: readonly string[] = ['a:8300', 'b:8300'];
  enrolls: (address: string) => Promise<void> = () => Promise.resolve();
  signs: () => Promise<void> = () => Promise.resolve();
  takes: () => void = () => undefined;
  root = 'root-1';
  #rootIndex = 5;
  readonly #waiting = new Set<() => void>();
  #serial = 0;
  readonly lifeMs: number;
  readonly autoEncrypt: AutoEncrypt;

  constructor(lifeMs = 72 * HOUR_MS) {
    this.lifeMs = lifeMs;
    const { clock, logger } = this;
    const server = new FakeServerRpc({
      'ConnectCA.Roots': async (_request, { query, signal }) => {
        if (this.failure !== undefined) throw this.failure;
        while ((query?.minIndex ?? 0) >= this.#rootIndex) {
          await new Promise<void>((resolve, reject) => {
            this.#waiting.add(() => (this.failure === undefined ? resolve() : reject(this.failure)));
            signal?.addEventListener('abort', () => reject(new LictorError('cancelled', 'gone')), { once: true });
          });
        }
        return readReply(this.#roots(), { index: this.#rootIndex });
      },
      'ConnectCA.Sign': async ({ csr }, { token }) => {
        this.asked.push(`sign ${token?.reveal()}`);
        await this.signs();
        this.csrs.push(csr);
        return writeReply(this.#cert());
      },
    });
    this.autoEncrypt = new AutoEncrypt(
      { datacenter: 'dc1', nodeName: 'n1', dnsSans: ['a.example', 'localhost'], ipSans: ['192.0.2.1'], rootChangeSpreadMs: 30_000 },
      {
        clock,
        logger,
        metrics: { ...silentMetrics, setGauge: (name, value) => void this.gauges.set(name, value) },
        random: seededRandom(3),
        server,
        addresses: () => Promise.resolve(this.addresses),
        enroll: async (address, { csr, datacenter }, { token }) => {
          this.asked.push(`enroll ${address} ${datacenter} ${token.reveal()}`);
          await this.enrolls(address);
          this.csrs.push(csr);
          const ConnectCARoots = this.#roots();
          const value: SignedAgentCert = {
            IssuedCert: this.#cert(),
            ConnectCARoots,
            ManualCARoots: ['agents'],
            VerifyServerHostname: true,
          };
          return writeReply(value);
        },
        token: () => new Secret('t'),
        onServersFound: () => () => undefined,
        use: (identity) => {
          this.takes();
          this.used.push(identity);
        },
      },
    );
  }

  rotate(): void {
    this.root = 'root-2';
    this.#rootIndex += 1;
    this.wake();
  }

  wake(): void {
    for (const wake of this.#waiting) wake();
    this.#waiting.clear();
  }

  #cert(): IssuedCert {
    const nowMs = this.clock.now();
    this.#serial += 1;
    const [ValidAfter, ValidBefore] = [nowMs, nowMs + this.lifeMs].map((ms) => new Date(ms).toISOString()) as [string, string];
    return { SerialNumber: '', CertPEM: `cert ${this.#serial}`, Agent: 'n1', ValidAfter, ValidBefore, CreateIndex: 1, ModifyIndex: 1 };
  }

  #roots(): CaRoots {
    const Roots = ['root-1', 'root-2']
      .slice(0, this.root === 'root-2' ? 2 : 1)
      .map((RootCert) => ({ RootCert }) as CaRoots['Roots'][number]);
    return { ActiveRootID: this.root, TrustDomain: TRUST_DOMAIN, Roots };
  }
}

let world: FakeServers;
afterEach(() => world.autoEncrypt.stop());

describe('the certificate of an earlier run', () => {
  async function resume(hoursLeft: number, rootId = 'root-1'): Promise<void> {
    world = new FakeServers();
    const key = await generatePrivateKey();
    const notAfterMs = world.clock.now() + hoursLeft * HOUR_MS;
    const certPem = buildRoot({ key, serial: 1, commonName: 'n1', clusterId: 'c', notBeforeMs: notAfterMs - 72 * HOUR_MS, notAfterMs });
    await world.autoEncrypt.start({
      certPem,
      keyPem: key.pem,
      manualCaPems: [],
      meshCaPems: ['root-1'],
      verifiesServerHostname: true,
      rootId,
    });
    expect(world.used[0]?.certPem).toBe(certPem);
  }

  it('is used without a request', async () => {
    await resume(70);
    await world.clock.advance(60_000);
    expect(world.asked).toEqual([]);
  });

  it.each([
    ['renewed with itself when it is old', 5, 'root-1', 'sign t'],
    ['renewed with itself when the root has changed meanwhile', 70, 'root-0', 'sign t'],
    ['replaced as a first one when it has expired', -1, 'root-1', 'enroll a:8300 dc1 t'],
    ['replaced as a first one when it is not valid yet', 120, 'root-1', 'enroll a:8300 dc1 t'],
  ])('is %s', async (_what, hoursLeft, rootId, request) => {
    await resume(hoursLeft, rootId);
    await world.clock.advance(35_000);
    await expect.poll(() => world.used.at(-1)?.certPem).toBe('cert 1');
    expect(world.asked).toEqual([request]);
  });
});

describe('the first certificate', () => {
  it('is requested without one, with the names of the agent, and its key is never sent', async () => {
    world = new FakeServers();
    await world.autoEncrypt.start();
    expect(world.asked).toEqual(['enroll a:8300 dc1 t']);
    const [csr = ''] = world.csrs;
    const parsed = parseCsr(csr);
    const everything = { allowsDnsName: () => true, allowsIp: () => true };
    expect(verifyCsr(parsed, everything)).toMatchObject({ kind: 'agent', trustDomain: 'unknown', datacenter: 'dc1', node: 'n1' });
    expect(parsed.extensions.names).toMatchObject({ dnsNames: ['localhost', 'a.example'], ips: ['127.0.0.1', '::1', '192.0.2.1'] });
    const [identity] = world.used;
    expect(identity).toMatchObject({ certPem: 'cert 1', manualCaPems: ['agents'], meshCaPems: ['root-1'], verifiesServerHostname: true });
    expect(identity?.keyPem.reveal()).toContain('PRIVATE KEY');
    expect(csr + JSON.stringify([identity, world.logger.lines])).not.toContain('PRIVATE KEY');
  });

  it('comes from the next server when one refuses or cannot be reached', async () => {
    world = new FakeServers();
    world.enrolls = (address) => (address === 'a:8300' ? Promise.reject(new LictorError('unavailable', 'away')) : Promise.resolve());
    await world.autoEncrypt.start();
    expect(world.asked).toEqual(['enroll a:8300 dc1 t', 'enroll b:8300 dc1 t']);
    expect(world.logger.lines).toContainEqual(expect.objectContaining({ message: 'AutoEncrypt.Sign RPC failed' }));
  });

  it('is requested again with pauses that grow to a minute, and the log says why', async () => {
    world = new FakeServers();
    world.addresses = ['a:8300'];
    const attemptsMs: number[] = [];
    world.enrolls = () => {
      attemptsMs.push(world.clock.monotonic());
      return Promise.reject(new LictorError('rejected', 'AutoEncrypt.AllowTLS must be enabled in order to use this endpoint'));
    };
    const started = world.autoEncrypt.start();
    const waits = (): number => world.logger.lines.filter(({ message }) => message.includes('waits for the servers')).length;
    while (attemptsMs.length < 9) {
      await until(() => waits() === attemptsMs.length && world.clock.pendingTimers > 0);
      await world.clock.advance(500);
      await until(() => attemptsMs.length > waits() || world.clock.pendingTimers > 0);
    }
    const pauses = attemptsMs.slice(1).map((atMs, attempt) => atMs - (attemptsMs[attempt] ?? 0));
    for (const [attempt, pauseMs] of pauses.entries()) {
      const meanMs = Math.min(1_000 * 2 ** attempt, 60_000);
      expect(pauseMs).toBeGreaterThanOrEqual(0.5 * meanMs);
      expect(pauseMs).toBeLessThanOrEqual(1.5 * meanMs + 500);
    }
    const texts = world.logger.lines.map((line) => JSON.stringify(line));
    expect(texts.some((text) => text.includes('AllowTLS must be enabled'))).toBe(true);
    expect(texts.some((text) => text.includes('No servers successfully responded to the auto-encrypt request'))).toBe(true);
    world.enrolls = () => Promise.resolve();
    await until(() => world.clock.pendingTimers > 0);
    await world.clock.advance(90_000);
    await started;
  });

  it('is no longer awaited when the agent stops', async () => {
    world = new FakeServers();
    world.addresses = [];
    const ended = expect(world.autoEncrypt.start()).rejects.toMatchObject({ code: 'cancelled' });
    await until(() => world.clock.pendingTimers > 0);
    world.autoEncrypt.stop();
    await ended;
    expect(world.clock.pendingTimers).toBe(0);
  });

  it('is requested from the next server when one does not answer at all', async () => {
    world = new FakeServers();
    world.enrolls = (address) =>
      address === 'a:8300' ? new Promise((_, reject) => setTimeoutless(world.clock, 10_000, reject)) : Promise.resolve();
    const started = world.autoEncrypt.start();
    await until(() => world.asked.length === 1);
    await world.clock.advance(10_000);
    await started;
    expect(world.asked).toHaveLength(2);
  });
});

describe('renewal', () => {
  it('happens between 60 and 90 % of the certificate’s life, with the current certificate and a new key', async () => {
    world = new FakeServers();
    await world.autoEncrypt.start();
    await world.clock.advance(0.6 * 72 * HOUR_MS - 1);
    expect(world.used).toHaveLength(1);
    await world.clock.advance(0.3 * 72 * HOUR_MS + 10_000);
    await until(() => world.used.length === 2);
    expect(world.asked.slice(1)).toEqual(['sign t']);
    const [first, second] = world.used;
    expect(second).toMatchObject({ certPem: 'cert 2', manualCaPems: ['agents'], meshCaPems: ['root-1'] });
    expect(second?.keyPem.reveal()).not.toBe(first?.keyPem.reveal());
    const [, renewed = ''] = world.csrs;
    expect(parseCsr(renewed).extensions.names.uris).toEqual([`spiffe://${TRUST_DOMAIN}/agent/client/dc/dc1/id/n1`]);
  });

  it('is retried while the servers cannot be reached, and the current certificate stays in use', async () => {
    world = new FakeServers(HOUR_MS);
    await world.autoEncrypt.start();
    world.signs = () => Promise.reject(new LictorError('no-leader', 'No cluster leader'));
    await world.clock.advance(0.9 * HOUR_MS + 10_000);
    await until(() => world.asked.length >= 2);
    expect(world.used).toHaveLength(1);
    world.signs = () => Promise.resolve();
    await until(() => world.logger.lines.some(({ message }) => message === 'the certificate of this agent is not renewed yet'));
    await world.clock.advance(70_000);
    await until(() => world.used.length === 2);
  });

  it('uses no certificate when the current one has expired, as after a laptop’s sleep', async () => {
    world = new FakeServers(HOUR_MS);
    await world.autoEncrypt.start();
    world.clock.jumpWallClock(5 * HOUR_MS);
    await world.clock.advance(5_000);
    await until(() => world.used.length === 2);
    expect(world.asked.slice(1)).toEqual(['enroll a:8300 dc1 t']);
  });

  it('never puts an invalid certificate into use', async () => {
    world = new FakeServers(HOUR_MS);
    await world.autoEncrypt.start();
    world.takes = () => {
      throw new LictorError('invalid-argument', 'Failed to load cert/key pair: bad');
    };
    await world.clock.advance(0.9 * HOUR_MS + 10_000);
    await until(() => world.logger.lines.some((line) => JSON.stringify(line).includes('Failed to load cert/key pair')));
    expect(world.used).toHaveLength(1);
    world.takes = () => undefined;
    await world.clock.advance(70_000);
    await until(() => world.used.length === 2);
    expect(world.used).toHaveLength(2);
  });
});

describe('a new root', () => {
  it('is trusted at once, and a certificate of it follows within the spread', async () => {
    world = new FakeServers();
    await world.autoEncrypt.start();
    await world.clock.advance(1_000);
    world.rotate();
    await until(() => world.used.length === 2);
    expect(world.used[1]).toMatchObject({ certPem: 'cert 1', meshCaPems: ['root-1', 'root-2'] });
    await world.clock.advance(30_000 + 5_000);
    await until(() => world.used.length === 3);
    expect(world.used[2]).toMatchObject({ certPem: 'cert 2', meshCaPems: ['root-1', 'root-2'] });
    await world.clock.advance(60_000);
    expect(world.used).toHaveLength(3);
  });
});

describe('servers that no longer accept the certificate', () => {
  it('are asked for another one after a minute, without the old one', async () => {
    world = new FakeServers();
    await world.autoEncrypt.start();
    await world.clock.advance(1_000);
    world.failure = new LictorError('no-leader', 'No known Consul servers');
    world.wake();
    await world.clock.advance(59_000);
    expect(world.used).toHaveLength(1);
    world.root = 'root-2';
    await world.clock.advance(10_000);
    await until(() => world.used.length === 2);
    expect(world.asked).toEqual(['enroll a:8300 dc1 t', 'enroll a:8300 dc1 t']);
    expect(world.used[1]).toMatchObject({ certPem: 'cert 2', meshCaPems: ['root-1', 'root-2'] });
    world.failure = undefined;
    await world.clock.advance(300_000);
    expect(world.used).toHaveLength(2);
  });

  it('leave it in use while they cannot be reached', async () => {
    world = new FakeServers();
    await world.autoEncrypt.start();
    world.failure = new LictorError('no-leader', 'No known Consul servers');
    world.enrolls = () => Promise.reject(new LictorError('unavailable', 'connection refused'));
    await world.clock.advance(200_000);
    expect(world.used).toHaveLength(1);
  });
});

it('the certificate’s remaining time is a metric', async () => {
  world = new FakeServers(HOUR_MS);
  await world.autoEncrypt.start();
  expect(world.gauges.get('agent.tls.cert.expiry')).toBe(3_600);
  await world.clock.advance(60_000);
  expect(world.gauges.get('agent.tls.cert.expiry')).toBe(3_540);
});

function setTimeoutless(clock: FakeClock, delayMs: number, reject: (error: Error) => void): void {
  clock.setTimer(delayMs, () => reject(new LictorError('cancelled', 'request cancelled')));
}

it('enrollAddresses returns all addresses of retry_join with the servers’ port', async () => {
  const names: Readonly<Record<string, readonly string[]>> = {
    'servers.example': ['192.0.2.1', '192.0.2.2'],
    '192.0.2.2': ['192.0.2.2'],
    '::1': ['::1'],
  };
  const resolve = (host: string): Promise<readonly string[]> => {
    const found = names[host];
    return found === undefined ? Promise.reject(new Error('ENOTFOUND')) : Promise.resolve(found);
  };
  const join = ['servers.example:8301', '192.0.2.2', 'gone.example', '[::1]:8301', 'servers.example', 'provider=aws secret_access_key=x'];
  expect(await enrollAddresses({ join, serverPort: 8300, resolve })).toEqual(['192.0.2.1:8300', '192.0.2.2:8300', '[::1]:8300']);
  expect(await enrollAddresses({ join: join.slice(1, 4), hasRpcPorts: true, serverPort: 8300, resolve })).toEqual([
    '192.0.2.2:8300',
    '[::1]:8301',
  ]);
});
