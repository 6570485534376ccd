import { colonHex, parseCertificate } from '@lictor/pki/internal';
import { createTestCa, hasOpenssl, openssl } from '@lictor/pki/testing';
import { LictorError } from '@lictor/protocol/internal';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { CA_SET_CONFIG, CA_SET_ROOTS_AND_CONFIG } from '../fsm/commands/connect-ca.ts';
import { readPublicRoots } from '../rpc/endpoints/connect-ca.ts';
import { readCaConfig, storeRoots } from './roots.ts';
import { caRequest, useTestCa } from './testing/harness.ts';
import { IntermediateProvider } from './testing/intermediate-provider.ts';

const HOUR_MS = 3600_000;
const DAY_MS = 24 * HOUR_MS;

const mesh = useTestCa();

describe('a rotation of the root', () => {
  const otherKey = caRequest({ PrivateKeyType: 'rsa', PrivateKeyBits: 2048 });

  it('activates the new root, keeps the old one, and adds a cross-signed root to the chains of leaves', async () => {
    await mesh.ca.start();
    const old = mesh.harness.activeRoot();
    const oldLeaf = await mesh.leafFor('web');
    await mesh.harness.clock.advance(1000);
    const index = await mesh.ca.configure(otherKey);
    const next = mesh.harness.activeRoot();
    expect(next).toMatchObject({ PrivateKeyType: 'rsa', PrivateKeyBits: 2048, ModifyIndex: index, CreateIndex: index });
    expect(next.IntermediateCerts?.length).toBe(1);
    expect(mesh.harness.roots().find((root) => root.ID === old.ID)).toMatchObject({
      Active: false,
      RotatedOutAt: '2026-01-01T00:00:01Z',
      CreateIndex: old.CreateIndex,
      ModifyIndex: index,
    });
    const chain = await mesh.leafFor('web');
    expect(chain.length).toBe(2);
    expect([mesh.isTrusted(chain, old.RootCert), mesh.isTrusted(chain, next.RootCert), mesh.isTrusted(oldLeaf, old.RootCert)]).toEqual([
      true,
      true,
      true,
    ]);
  });

  it.runIf(hasOpenssl).each([
    ['RSA key of 1024 bits', 'rsa:1024', 'keyCertSign', 0],
    ['lacks the key usage keyCertSign', 'rsa:2048', 'digitalSignature', 0],
    ['extended key usage', 'rsa:2048', 'keyCertSign -addext extendedKeyUsage=serverAuth', 0],
    ['name constraints', 'rsa:2048', 'keyCertSign -addext nameConstraints=permitted;URI:.corp.test', 0],
    ['critical extension', 'rsa:2048', 'keyCertSign -addext 1.2.3.4=critical,DER:05:00', 0],
    ['certificate expired', 'rsa:2048', 'keyCertSign', 31 * DAY_MS],
    ['is not valid before', 'rsa:2048', 'keyCertSign', -DAY_MS],
  ])('keeps the active root when the new one is unusable: %s', async (problem, key, usage, ageMs) => {
    const pems = openssl(`req -x509 -newkey ${key} -nodes -keyout - -days 30 -subj /CN=root -addext keyUsage=${usage}`.split(' '));
    const [PrivateKey, RootCert = ''] = pems.split(/(?=-----BEGIN)/);
    await mesh.harness.clock.advance(parseCertificate(RootCert).notBeforeMs + ageMs - mesh.harness.clock.now());
    await mesh.ca.start();
    const old = mesh.harness.activeRoot();
    await expect(mesh.ca.configure(caRequest({ PrivateKey, RootCert }))).rejects.toThrow(problem);
    expect([mesh.isTrusted(await mesh.leafFor('web'), old.RootCert), mesh.providerRecords()]).toEqual([true, 1]);
  });

  it.each(['keyPem', 'certPem'] as const)('publishes only CA certificates of a RootCert that also has the %s of a leaf', async (part) => {
    const { harness } = mesh;
    const [own, above] = [await createTestCa({ nowMs: harness.clock.now() }), await createTestCa({ nowMs: harness.clock.now() })];
    const RootCert = own.rootPem + (await own.issue(own.serviceId('web')))[part] + above.rootPem;
    const published = () => readPublicRoots(harness.reader()).Roots.find(({ Active }) => Active)?.RootCert;
    await mesh.ca.start();
    await mesh.ca.configure(caRequest({ PrivateKey: own.signer.key.pem.reveal(), RootCert }));
    expect(published()).toBe(own.rootPem + above.rootPem);
    // Earlier versions and Consul store the whole text.
    await storeRoots([{ ...harness.activeRoot(), RootCert }], harness.deps);
    expect(published()).toBe(own.rootPem + above.rootPem);
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });

  it('stores a change of ForceWithoutCrossSigning alone', async () => {
    await mesh.ca.start();
    for (const ForceWithoutCrossSigning of [false, true, false]) {
      await mesh.ca.configure({ ...caRequest({}), ForceWithoutCrossSigning });
      expect(readCaConfig(mesh.harness.reader())).toMatchObject({ ForceWithoutCrossSigning });
    }
  });

  it('deletes the old private key', async () => {
    await mesh.ca.start();
    await mesh.ca.configure(otherKey);
    expect(mesh.providerRecords()).toBe(1);
  });

  it('removes the old root after twice the lifetime of a leaf', async () => {
    await mesh.ca.start();
    await mesh.ca.configure(otherKey);
    await mesh.harness.clock.advance(6 * DAY_MS);
    expect(mesh.harness.roots().length).toBe(2);
    await mesh.harness.clock.advance(2 * HOUR_MS);
    expect(mesh.harness.roots().map((root) => root.Active)).toEqual([true]);
  });

  it('removes the cross-signed root from chains once it has expired', async () => {
    await mesh.ca.start();
    await mesh.ca.configure(otherKey);
    await mesh.harness.clock.advance(7 * DAY_MS + HOUR_MS);
    expect(mesh.harness.activeRoot().IntermediateCerts).toBeNull();
    const chain = await mesh.leafFor('web');
    expect([chain.length, mesh.isTrusted(chain)]).toEqual([1, true]);
  });

  it('is refused without cross-signing unless it is forced', async () => {
    await mesh.ca.start();
    await mesh.ca.configure(caRequest({ DisableCrossSigning: true }));
    const before = mesh.harness.activeRoot();
    await expect(mesh.ca.configure(otherKey)).rejects.toThrow('The current CA Provider does not support cross-signing.');
    expect(mesh.harness.activeRoot()).toEqual(before);
    expect(mesh.providerRecords()).toBe(1);
    await mesh.ca.configure({ ...otherKey, ForceWithoutCrossSigning: true });
    expect(mesh.harness.activeRoot().IntermediateCerts).toBeNull();
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });

  it('changes nothing when its proposal fails, and keeps the key of the active root', async () => {
    await mesh.ca.start();
    const before = mesh.harness.roots();
    mesh.harness.failing.add(CA_SET_ROOTS_AND_CONFIG);
    await expect(mesh.ca.configure(otherKey)).rejects.toThrow(LictorError);
    expect(mesh.harness.roots()).toEqual(before);
    expect(mesh.providerRecords()).toBe(1);
    mesh.harness.failing.clear();
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
    await mesh.ca.configure(otherKey);
    expect(mesh.harness.activeRoot().PrivateKeyType).toBe('rsa');
  });

  it('is not caused by a change of lifetimes whose proposal fails, after which the active root still signs', async () => {
    await mesh.ca.start();
    mesh.harness.failing.add(CA_SET_CONFIG);
    await expect(mesh.ca.configure(caRequest({ LeafCertTTL: '24h' }))).rejects.toThrow(LictorError);
    expect(mesh.providerRecords()).toBe(1);
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });

  it('never runs at the same time as another one', async () => {
    await mesh.ca.start();
    await Promise.all([mesh.ca.configure(otherKey), mesh.ca.configure(caRequest({ PrivateKeyBits: 384 }))]);
    expect(mesh.harness.activeRoot()).toMatchObject({ PrivateKeyType: 'ec', PrivateKeyBits: 384 });
    expect(mesh.harness.roots().filter((root) => root.Active).length).toBe(1);
    expect(mesh.harness.roots().length).toBe(3);
  });
});

describe('a root that expires soon', () => {
  it('is replaced by an automatic rotation', async () => {
    mesh.ca = mesh.harness.createCa({ caConfig: caRequest({ LeafCertTTL: '1h', IntermediateCertTTL: '24h', RootCertTTL: '240h' }) });
    await mesh.ca.start();
    const old = mesh.harness.activeRoot();
    await mesh.harness.clock.advance(215 * HOUR_MS);
    expect(mesh.harness.activeRoot().ID).toBe(old.ID);
    await mesh.harness.clock.advance(3 * HOUR_MS);
    // Keys are generated on other threads, which the fake clock does not control.
    await vi.waitFor(() => expect(mesh.harness.activeRoot().ID).not.toBe(old.ID));
    const next = mesh.harness.activeRoot();
    expect(readCaConfig(mesh.harness.reader())?.State).toEqual({ RootGeneration: '1' });
    const chain = await mesh.leafFor('web');
    expect([mesh.isTrusted(chain, old.RootCert), mesh.isTrusted(chain, next.RootCert)]).toEqual([true, true]);
    mesh.ca.stop();
    mesh.ca = mesh.harness.createCa();
    await mesh.ca.start();
    expect(mesh.harness.activeRoot().ID).toBe(next.ID);
  });

  it('causes a warning, and has a gauge of its expiry while this server leads', async () => {
    mesh.ca = mesh.harness.createCa({ caConfig: caRequest({ LeafCertTTL: '1h', IntermediateCertTTL: '24h', RootCertTTL: '240h' }) });
    await mesh.ca.start();
    expect(mesh.harness.gauges.get('mesh.active-root-ca.expiry')).toBe(240 * 3600);
    await mesh.harness.clock.advance(150 * HOUR_MS);
    expect(mesh.harness.logger.lines.map((line) => line.message)).toContain('root certificate will expire soon');
    mesh.ca.stop();
    expect(mesh.harness.gauges.get('mesh.active-root-ca.expiry')).toBeNaN();
  });

  it('signs no leaf that outlives it, and none after it has expired', async () => {
    mesh.ca = mesh.harness.createCa({ caConfig: caRequest({ RootCertTTL: '8760h', CSRMaxPerSecond: 0 }) });
    await mesh.ca.start();
    await mesh.harness.clock.advance(0);
    mesh.harness.clock.jumpWallClock(364 * DAY_MS);
    const [leaf = Buffer.alloc(0)] = await mesh.leafFor('web');
    expect(parseCertificate(leaf).notAfterMs).toBe(Date.parse(mesh.harness.activeRoot().NotAfter));
    mesh.harness.clock.jumpWallClock(2 * DAY_MS);
    await expect(mesh.leafFor('web')).rejects.toThrow('root expired: certificate expired');
  });

  it('can still be rotated by an operator after it has expired', async () => {
    mesh.ca = mesh.harness.createCa({ caConfig: caRequest({ RootCertTTL: '8760h' }) });
    await mesh.ca.start();
    await mesh.harness.clock.advance(0);
    mesh.harness.clock.jumpWallClock(366 * DAY_MS);
    await mesh.ca.configure(caRequest({ PrivateKeyBits: 384 }));
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });
});

describe('a provider that signs with an intermediate', () => {
  beforeEach(async () => {
    mesh.ca = mesh.harness.createCa(
      { caConfig: caRequest({}, { Provider: 'intermediate' }) },
      (dependencies) => new Map([['intermediate', () => new IntermediateProvider(dependencies)]]),
    );
    await mesh.ca.start();
  });

  it.runIf(hasOpenssl)('keeps its root when the intermediate of a new one is too weak', async () => {
    const old = mesh.harness.activeRoot();
    const weak = openssl('req -x509 -newkey rsa:1024 -nodes -keyout - -subj /CN=weak'.split(' ')).split(/(?=-----BEGIN)/)[1]!;
    vi.spyOn(IntermediateProvider.prototype, 'activeLeafSigningCert').mockResolvedValue(weak);
    const rotation = mesh.ca.configure(caRequest({ PrivateKeyBits: 384 }, { Provider: 'intermediate' }));
    await expect(rotation).rejects.toThrow(/the new intermediate cannot sign .*1024 bits/);
    expect(mesh.harness.activeRoot()).toEqual(old);
  });

  it('has its intermediate in every chain, and the intermediate’s key as SigningKeyID', async () => {
    const [pem = ''] = mesh.harness.activeRoot().IntermediateCerts ?? [];
    const intermediate = parseCertificate(pem);
    expect(mesh.harness.activeRoot().SigningKeyID).toBe(colonHex(intermediate.subjectKeyId ?? Buffer.alloc(0)));
    const chain = await mesh.leafFor('web');
    expect([chain.length, mesh.isTrusted(chain)]).toEqual([2, true]);
  });

  it('keeps the intermediate after the cross-signed root of a rotation', async () => {
    const old = mesh.harness.activeRoot();
    await mesh.ca.configure(caRequest({ PrivateKeyBits: 384 }, { Provider: 'intermediate' }));
    expect(mesh.harness.activeRoot().IntermediateCerts?.length).toBe(2);
    const chain = await mesh.leafFor('web');
    expect([mesh.isTrusted(chain, old.RootCert), mesh.isTrusted(chain)]).toEqual([true, true]);
  });

  it('does not sign once the root has expired', async () => {
    await mesh.harness.clock.advance(0);
    mesh.harness.clock.jumpWallClock(3651 * DAY_MS);
    await expect(mesh.leafFor('web')).rejects.toThrow('root expired: certificate expired');
  });
});
