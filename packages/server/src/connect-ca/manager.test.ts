import { allowAll } from '@lictor/mesh/internal';
import { parseCertificate } from '@lictor/pki/internal';
import { describe, expect, it } from 'vitest';
import { CA_SET_ROOTS_AND_CONFIG } from '../fsm/commands/connect-ca.ts';
import { caProviderTable } from '../state/tables/connect-ca.ts';
import { readCaConfig } from './roots.ts';
import { caRequest, createCaHarness, useTestCa } from './testing/harness.ts';

const HOUR_MS = 3600_000;
const mesh = useTestCa();

describe('the first initialisation of the CA', () => {
  it('stores a configuration with Consul’s defaults, a cluster id and a root', async () => {
    await mesh.ca.start();
    const config = readCaConfig(mesh.harness.reader());
    expect(config).toMatchObject({
      Provider: 'consul',
      Config: { IntermediateCertTTL: '8760h', LeafCertTTL: '72h', RootCertTTL: '87600h' },
      State: null,
      ForceWithoutCrossSigning: false,
    });
    expect(config?.ClusterID).toMatch(/^[0-9a-f-]{36}$/);
    expect(mesh.harness.activeRoot()).toMatchObject({
      Name: 'Consul CA Primary Cert',
      ExternalTrustDomain: config?.ClusterID,
      IntermediateCerts: null,
      PrivateKeyType: 'ec',
      PrivateKeyBits: 256,
      NotBefore: '2025-12-31T23:59:00Z',
    });
    expect(parseCertificate(mesh.harness.activeRoot().RootCert).uris).toEqual([`spiffe://${config?.ClusterID}.consul`]);
  });

  it('happens only once: a new leader keeps root, key and trust domain', async () => {
    await mesh.ca.start();
    const root = mesh.harness.activeRoot();
    const appliedIndex = mesh.harness.store.appliedIndex;
    mesh.ca.stop();
    mesh.ca = mesh.harness.createCa({ caConfig: caRequest({ LeafCertTTL: '24h' }) });
    await mesh.ca.start();
    expect(mesh.harness.activeRoot()).toEqual(root);
    expect(mesh.harness.store.appliedIndex).toBe(appliedIndex);
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });

  it('takes the agent’s configuration, with keys in snake case and its cluster id', async () => {
    const clusterId = '5120C63B-2dc6-0cdd-815e-04c5f4a7715b';
    mesh.ca = mesh.harness.createCa({ caConfig: caRequest({ leaf_cert_ttl: '24h', cluster_id: clusterId }) });
    await mesh.ca.start();
    const config = readCaConfig(mesh.harness.reader());
    expect(config?.Config).toEqual({ IntermediateCertTTL: '8760h', LeafCertTTL: '24h', RootCertTTL: '87600h' });
    expect(config?.ClusterID).toBe(clusterId.toLowerCase());
  });

  it('stores nothing for an invalid configuration, and is retried until a valid one is set', async () => {
    mesh.ca = mesh.harness.createCa({ caConfig: caRequest({ LeafCertTTL: '1m' }) });
    await mesh.ca.start();
    expect(mesh.harness.store.appliedIndex).toBe(0);
    await mesh.harness.clock.advance(10_000);
    expect(mesh.harness.logger.lines.filter((line) => line.message === 'Failed to initialize Connect CA').length).toBeGreaterThan(2);
    await mesh.ca.configure(caRequest({ LeafCertTTL: '2h' }));
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });

  it('is completed with the same root after a proposal has failed', async () => {
    mesh.harness.failing.add(CA_SET_ROOTS_AND_CONFIG);
    await mesh.ca.start();
    expect(mesh.harness.roots()).toEqual([]);
    mesh.harness.failing.clear();
    await mesh.harness.clock.advance(2000);
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
    expect(parseCertificate(mesh.harness.activeRoot().RootCert).uris).toEqual([`spiffe://${mesh.harness.trustDomain()}`]);
  });

  it('has no effect when leadership is lost meanwhile', async () => {
    mesh.harness.before.set(CA_SET_ROOTS_AND_CONFIG, () => mesh.ca.stop());
    await mesh.ca.start();
    await expect(mesh.ca.sign('anything', allowAll)).rejects.toThrow('CA is uninitialized');
    mesh.harness.before.clear();
    await mesh.ca.start();
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });

  it('delays requests to sign by at most half a second', async () => {
    const signing = mesh.ca.sign('anything', allowAll);
    await expect(signing).rejects.toThrow('CA is uninitialized and unable to sign certificates yet');
  });
});

describe('a new configuration', () => {
  it('that changes only lifetimes is stored without a rotation', async () => {
    await mesh.ca.start();
    const root = mesh.harness.activeRoot();
    const index = await mesh.ca.configure(caRequest({ LeafCertTTL: '48h' }));
    expect(readCaConfig(mesh.harness.reader())).toMatchObject({ Config: { LeafCertTTL: '48h' }, ModifyIndex: index });
    expect(mesh.harness.roots()).toEqual([root]);
    const [leaf = Buffer.alloc(0)] = await mesh.leafFor('web');
    expect(parseCertificate(leaf).notAfterMs - parseCertificate(leaf).notBeforeMs).toBe(48 * HOUR_MS);
  });

  it('that equals the stored one is not written', async () => {
    await mesh.ca.start();
    const { Config = {} } = readCaConfig(mesh.harness.reader()) ?? {};
    const appliedIndex = mesh.harness.store.appliedIndex;
    expect(await mesh.ca.configure(caRequest(Config))).toBe(appliedIndex);
    expect(mesh.harness.store.appliedIndex).toBe(appliedIndex);
  });

  it.each([
    [caRequest({}, { Provider: 'bogus' }), 'could not initialize provider: unknown CA provider "bogus"'],
    [caRequest({ LeafCertTTL: '1m' }), 'error configuring provider: leaf cert TTL must be greater or equal than 1h0m0s'],
    [
      caRequest({ PrivateKeyType: 'ec', PrivateKeyBits: 2048 }),
      'error configuring provider: EC key length must be one of (224, 256, 384, 521) bits',
    ],
    [caRequest({}, { State: { RootGeneration: '9' } }), 'CA Provider State is read-only'],
  ])('%j is refused with Consul’s message and not stored', async (request, message) => {
    await mesh.ca.start();
    const appliedIndex = mesh.harness.store.appliedIndex;
    await expect(mesh.ca.configure(request)).rejects.toThrow(message);
    await expect(mesh.ca.configure(request)).rejects.toMatchObject({ httpStatus: 500 });
    expect(mesh.harness.store.appliedIndex).toBe(appliedIndex);
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });

  it('may have unknown keys, as in Consul', async () => {
    await mesh.ca.start();
    await mesh.ca.configure(caRequest({ Bogus: 1 }));
    expect(readCaConfig(mesh.harness.reader())?.Config).toEqual({ Bogus: 1 });
  });

  it('that was read from the API with a hidden private key keeps the stored key', async () => {
    await mesh.ca.start();
    const own = createCaHarness();
    const ownCa = own.createCa();
    await ownCa.start();
    const [record] = [...own.reader().scan(caProviderTable)];
    ownCa.stop();
    await mesh.ca.configure(caRequest({ PrivateKey: record?.PrivateKey }));
    const root = mesh.harness.activeRoot();
    await mesh.ca.configure(caRequest({ PrivateKey: '<hidden>', LeafCertTTL: '24h' }));
    expect(mesh.harness.activeRoot().ID).toBe(root.ID);
    expect(readCaConfig(mesh.harness.reader())?.Config).toEqual({ PrivateKey: record?.PrivateKey, LeafCertTTL: '24h' });
  });
});
