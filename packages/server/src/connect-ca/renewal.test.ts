import { allowAll } from '@lictor/mesh/internal';
import { colonHex, parseCertificate, splitPemBundle } from '@lictor/pki/internal';
import { createTestCa } from '@lictor/pki/testing';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { CA_KEEP_ROOT, CA_SET_ROOTS } from '../fsm/commands/connect-ca.ts';
import { caCountersTable } from '../state/tables/connect-ca.ts';
import { signingIntermediateOf } from './chain.ts';
import { storeRoots } from './roots.ts';
import { caRequest, useTestCa } from './testing/harness.ts';
import { IntermediateProvider, IntermediateStore } from './testing/intermediate-provider.ts';

const HOUR_MS = 3600_000;
const DAY_MS = 24 * HOUR_MS;

const mesh = useTestCa();
const messages = (): readonly string[] => mesh.harness.logger.lines.map((line) => line.message);

describe('an intermediate', () => {
  const config = { LeafCertTTL: '1h', IntermediateCertTTL: '20h' };
  let store: IntermediateStore;
  const signingKeyId = (): string => mesh.harness.activeRoot().SigningKeyID;
  // Keys are generated on other threads, which the fake clock does not control.
  const replaced = async (old: string): Promise<void> => await expect.poll(signingKeyId).not.toBe(old);
  const lead = async (): Promise<void> => {
    mesh.ca.stop();
    mesh.ca = mesh.harness.createCa(
      { caConfig: caRequest(config, { Provider: 'external' }) },
      (dependencies) => new Map([['external', () => new IntermediateProvider(dependencies, store)]]),
    );
    await mesh.ca.start();
    await mesh.harness.clock.advance(0);
  };

  beforeEach(async () => {
    store = new IntermediateStore();
    await lead();
  });

  it('is replaced after half of its lifetime under the same root, and leaves of both are trusted', async () => {
    const before = mesh.harness.activeRoot();
    await mesh.harness.clock.advance(9.5 * HOUR_MS);
    const earlier = await mesh.leafFor('web');
    expect(signingKeyId()).toBe(before.SigningKeyID);
    await mesh.harness.clock.advance(HOUR_MS / 2);
    await replaced(before.SigningKeyID);
    const later = await mesh.leafFor('web');
    expect(mesh.harness.roots()).toMatchObject([{ ID: before.ID, IntermediateCerts: [expect.any(String)] }]);
    expect(colonHex(parseCertificate(later[0] ?? '').authorityKeyId ?? Buffer.alloc(0))).toBe(signingKeyId());
    expect([mesh.isTrusted(earlier), mesh.isTrusted(later)]).toEqual([true, true]);
  });

  it('is replaced at once by a leader that finds it expired', async () => {
    const old = signingKeyId();
    mesh.ca.stop();
    mesh.harness.clock.jumpWallClock(30 * DAY_MS);
    await lead();
    await replaced(old);
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });

  it('is replaced when it was made by a clock that was ahead, and leaves say until then that they are not valid yet', async () => {
    const { clock } = mesh.harness;
    const first = signingKeyId();
    clock.jumpWallClock(2 * DAY_MS);
    await lead();
    await replaced(first);
    const ahead = signingKeyId();
    clock.jumpWallClock(-2 * DAY_MS);
    store.isDown = true;
    await expect(mesh.leafFor('web')).rejects.toThrow('is down');
    await expect.poll(messages).toContain('a certificate of the CA is not valid yet');
    store.isDown = false;
    await clock.advance(100);
    const { value } = await mesh.ca.sign(await mesh.harness.csr(mesh.harness.serviceId('web')), allowAll);
    expect(Date.parse(value.ValidAfter) - clock.now()).toBeGreaterThan(DAY_MS);
    await clock.advance(5000);
    await replaced(ahead);
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });

  it.each([1, 6])('is replaced after %d h when a longer LeafCertTTL would not fit into it', async (hours) => {
    const old = signingKeyId();
    await mesh.harness.clock.advance(hours * HOUR_MS);
    await mesh.ca.configure(caRequest({ LeafCertTTL: '16h', IntermediateCertTTL: '48h' }, { Provider: 'external' }));
    await replaced(old);
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });

  it('whose renewal could not be stored is in the chains of its leaves, and is stored later without another renewal', async () => {
    const old = signingKeyId();
    mesh.harness.failing.add(CA_SET_ROOTS);
    await mesh.harness.clock.advance(10 * HOUR_MS);
    await expect.poll(messages).toContain('failed to renew or prune the certificates of the CA');
    const chain = await mesh.leafFor('web');
    expect([signingKeyId(), mesh.isTrusted(chain)]).toEqual([old, true]);
    mesh.harness.failing.clear();
    await mesh.harness.clock.advance(60_000);
    expect(splitPemBundle(signingIntermediateOf(mesh.harness.activeRoot()) ?? '')).toEqual(chain.slice(1));
  });

  it('that the provider has replaced is stored by the next leader', async () => {
    const old = signingKeyId();
    store.signers.clear();
    await lead();
    expect(signingKeyId()).not.toBe(old);
  });

  it('has its own gauge and warning, also on a leader that cannot reach the provider, and is renewed when that is back', async () => {
    const old = signingKeyId();
    const { gauges, clock } = mesh.harness;
    expect([gauges.get('mesh.active-root-ca.expiry'), gauges.get('mesh.active-signing-ca.expiry')]).toEqual([
      87_600 * 3600,
      20 * 3600 - 60,
    ]);
    store.isDown = true;
    await clock.advance(13 * HOUR_MS);
    expect(messages()).toContain('intermediate certificate will expire soon');
    clock.jumpWallClock(8 * HOUR_MS);
    await lead();
    expect(gauges.get('mesh.active-signing-ca.expiry')).toBe(-3660);
    expect(messages()).toContain('intermediate certificate has expired');
    store.isDown = false;
    await clock.advance(2000);
    await replaced(old);
  });
});

describe('a root that an outside CA has signed', () => {
  it('is published with the certificates above it, and stays the active root under a new leader', async () => {
    const { rootPem } = await createTestCa();
    class ChainedProvider extends IntermediateProvider {
      rootChain = async (): Promise<string> => rootPem;
    }
    const store = new IntermediateStore();
    for (const _leader of ['first', 'second']) {
      mesh.ca.stop();
      mesh.ca = mesh.harness.createCa(
        { caConfig: caRequest({}, { Provider: 'external' }) },
        (dependencies) => new Map([['external', () => new ChainedProvider(dependencies, store)]]),
      );
      await mesh.ca.start();
      expect(splitPemBundle(mesh.harness.activeRoot().RootCert).slice(1)).toEqual(splitPemBundle(rootPem));
      expect([mesh.harness.roots().length, mesh.isTrusted(await mesh.leafFor('web'))]).toEqual([1, true]);
    }
  });
});

describe('a root whose stored SigningKeyID is not that of its certificate', () => {
  it('still signs', async () => {
    await mesh.ca.start();
    mesh.ca.stop();
    await storeRoots([{ ...mesh.harness.activeRoot(), SigningKeyID: '00:01' }], mesh.harness.deps);
    await mesh.ca.start();
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });
});

describe('a retired root', () => {
  const shorter = caRequest({ LeafCertTTL: '1h', PrivateKeyBits: 384 });
  const counters = (): number => [...mesh.harness.reader().scan(caCountersTable)].length;

  it('stays until its last leaf has expired after LeafCertTTL was lowered, also under another leader', async () => {
    mesh.harness.raiseFeatureLevel();
    await mesh.ca.start();
    const old = mesh.harness.activeRoot();
    const leaf = await mesh.leafFor('web');
    await mesh.ca.configure(caRequest({ LeafCertTTL: '1h' }));
    await mesh.ca.configure(shorter);
    mesh.ca.stop();
    mesh.ca = mesh.harness.createCa();
    await mesh.ca.start();
    await mesh.harness.clock.advance(71.9 * HOUR_MS);
    expect([mesh.harness.roots().length, mesh.isTrusted(leaf, old.RootCert)]).toEqual([2, true]);
    const before = counters();
    await mesh.harness.clock.advance(3 * HOUR_MS);
    expect([mesh.harness.roots().length, counters()]).toEqual([1, before - 1]);
  });

  it('whose key was stolen goes within three hours when a short LeafCertTTL is forced', async () => {
    mesh.harness.raiseFeatureLevel();
    await mesh.ca.start();
    await mesh.leafFor('web');
    await mesh.ca.configure(caRequest({ PrivateKeyBits: 384 }));
    await mesh.ca.configure({ ...shorter, ForceWithoutCrossSigning: true });
    await mesh.harness.clock.advance(3 * HOUR_MS);
    expect(mesh.harness.roots().length).toBe(1);
  });

  it('stays for the leaves that an earlier version has signed without a record', async () => {
    await mesh.ca.start();
    await mesh.leafFor('web');
    mesh.harness.raiseFeatureLevel();
    await mesh.ca.configure(shorter);
    await mesh.harness.clock.advance(71 * HOUR_MS);
    expect(mesh.harness.roots().length).toBe(2);
  });

  it('costs one log entry for the leaves of an hour, and none while a server does not know the command', async () => {
    const record = vi.fn<() => void>();
    mesh.harness.before.set(CA_KEEP_ROOT, record);
    await mesh.ca.start();
    await mesh.leafFor('web');
    expect(record).not.toHaveBeenCalled();
    mesh.harness.raiseFeatureLevel();
    for (let minutes = 0; minutes < 60; minutes += 20) {
      await mesh.harness.clock.advance(20 * 60_000);
      await mesh.leafFor('web');
    }
    expect(record).toHaveBeenCalledTimes(1);
  });
});

describe('a root from the future', () => {
  it('is replaced when a leaf is requested', async () => {
    await mesh.ca.start();
    const { ID } = mesh.harness.activeRoot();
    mesh.harness.clock.jumpWallClock(-2 * DAY_MS);
    await mesh.leafFor('web');
    await expect.poll(messages).toContain('root certificate was not valid yet and has been renewed');
    expect(mesh.harness.activeRoot().ID).not.toBe(ID);
    await mesh.harness.clock.advance(100);
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });

  it('stays when a root made by this clock would be of no use by the other', async () => {
    await mesh.ca.start();
    mesh.harness.clock.jumpWallClock(-20 * 365 * DAY_MS);
    await mesh.leafFor('web');
    await expect.poll(messages).toContain('a certificate of the CA is not valid yet');
    expect(mesh.harness.roots()).toHaveLength(1);
  });
});
