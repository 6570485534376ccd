import { seededRandom } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { Secret } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { certificateFingerprint, parseCertificate } from '../../certificate/parse.ts';
import { createCsr, parseCsr } from '../../csr/csr.ts';
import { generatePrivateKey } from '../../keys/keys.ts';
import { decodeFirstPem } from '../../pem/pem.ts';
import { caProviderContract, createTestCa, MemoryCaStore, TEST_CLUSTER_ID } from '../../testing/index.ts';
import type { RawCaConfig } from '../config.ts';
import type { CaProviderState } from '../provider.ts';
import { BuiltinCaProvider } from './provider.ts';

const DAY_MS = 24 * 3600_000;

async function configured(config: RawCaConfig = {}, store = new MemoryCaStore(), state: CaProviderState | null = null) {
  const clock = new FakeClock();
  const provider = new BuiltinCaProvider({ store, clock, random: seededRandom(1) });
  await provider.configure({ clusterId: TEST_CLUSTER_ID, datacenter: 'dc1', config, state });
  return { provider, clock, store };
}

describe('the provider contract', () => {
  const cases = caProviderContract(() => {
    const store = new MemoryCaStore();
    return {
      config: {},
      otherConfig: { PrivateKeyType: 'ec', PrivateKeyBits: 384 },
      create: (clock) => new BuiltinCaProvider({ store, clock, random: seededRandom(1) }),
    };
  });
  for (const { name, run } of cases) it(name, run);
});

describe('the built-in provider', () => {
  it('creates a root that is valid for ten years, with a serial number from the counter', async () => {
    const { provider, clock } = await configured();
    const root = parseCertificate(await provider.generateRoot());
    expect(root.serialHex).toBe('07');
    expect(root.notBeforeMs).toBe(clock.now() - 60_000);
    expect(root.notAfterMs).toBe(clock.now() + 3650 * DAY_MS);
  });

  it('keeps its root when only lifetimes change, and creates another for another key type, like Consul 1.21', async () => {
    const store = new MemoryCaStore();
    const root = await (await configured({}, store)).provider.generateRoot();
    expect(await (await configured({ LeafCertTTL: '24h' }, store)).provider.generateRoot()).toBe(root);
    expect(await (await configured({ PrivateKeyType: 'rsa', PrivateKeyBits: 2048 }, store)).provider.generateRoot()).not.toBe(root);
  });

  it('signs leaf certificates with the configured lifetime, backdated by a minute', async () => {
    const { provider, clock } = await configured({ leaf_cert_ttl: '2h' });
    await provider.generateRoot();
    const id = { kind: 'server', trustDomain: `${TEST_CLUSTER_ID}.consul`, datacenter: 'dc1' } as const;
    const csr = parseCsr(createCsr({ id, key: await generatePrivateKey() }));
    const leaf = parseCertificate(await provider.sign({ csr, id }));
    expect(leaf.notBeforeMs).toBe(clock.now() - 60_000);
    expect(leaf.notAfterMs).toBe(clock.now() - 60_000 + 2 * 3600_000);
  });

  it('cross-signs for a week, or longer when leaf certificates live longer than half a week', async () => {
    const other = await createTestCa();
    const week = await configured();
    await week.provider.generateRoot();
    const bridge = parseCertificate(await week.provider.crossSign(other.signer.certificate));
    expect(bridge.notAfterMs).toBe(week.clock.now() - 60_000 + 7 * DAY_MS);
    const long = await configured({ LeafCertTTL: '720h' });
    await long.provider.generateRoot();
    const longBridge = parseCertificate(await long.provider.crossSign(other.signer.certificate));
    expect(longBridge.notAfterMs).toBe(long.clock.now() - 60_000 + 60 * DAY_MS);
  });

  it('uses the operator’s key and root, and does not renew them', async () => {
    const own = await createTestCa();
    const { provider } = await configured({ PrivateKey: own.signer.key.pem.reveal(), RootCert: own.rootPem });
    const root = await provider.generateRoot();
    expect(certificateFingerprint(decodeFirstPem(root, 'CERTIFICATE'))).toBe(certificateFingerprint(own.signer.certificate.raw));
    expect(provider.renewalState()).toBeNull();
  });

  it('rejects a root for another key', async () => {
    const own = await createTestCa();
    const { pem } = await generatePrivateKey();
    await expect(async () => configured({ PrivateKey: pem.reveal(), RootCert: own.rootPem })).rejects.toThrow(
      'root cert is for a different private key',
    );
  });

  it('does not cross-sign when it is disabled', async () => {
    const { provider } = await configured({ DisableCrossSigning: true });
    await provider.generateRoot();
    expect(provider.supportsCrossSigning()).toBe(false);
    await expect(provider.crossSign((await createTestCa()).signer.certificate)).rejects.toThrow('cross-signing disabled');
  });

  it('hides its key when it is printed', async () => {
    const { provider, store } = await configured();
    await provider.generateRoot();
    const [record] = store.records.values();
    expect(record?.privateKey).toBeInstanceOf(Secret);
    expect(JSON.stringify(record)).not.toContain('PRIVATE KEY');
  });

  it('returns test_state of its configuration as its state, together with the generation of its root', async () => {
    const { provider } = await configured({ test_state: { foo: 'bar', RootGeneration: '7', n: 1 } });
    expect(provider.state()).toEqual({ foo: 'bar' });
    const renewed = await configured({}, new MemoryCaStore(), provider.renewalState());
    expect(renewed.provider.state()).toEqual({ foo: 'bar', RootGeneration: '1' });
    expect((await configured({ test_state: 'x' })).provider.state()).toBeNull();
  });
});
