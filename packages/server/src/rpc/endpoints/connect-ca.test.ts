import { allowAll, type Authorizer } from '@lictor/mesh/internal';
import { METHODS } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ConnectCa } from '../../connect-ca/manager.ts';
import { type CaHarness, caRequest, createCaHarness } from '../../connect-ca/testing/harness.ts';
import { caProviderTable } from '../../state/tables/connect-ca.ts';
import { enforceAclRule } from '../method.ts';
import { createConnectCaReads, createConnectCaWrites } from './connect-ca.ts';

const reads = createConnectCaReads(createCaHarness().createCa());

let harness: CaHarness;
let ca: ConnectCa;
beforeEach(() => {
  harness = createCaHarness();
  ca = harness.createCa();
});
afterEach(() => ca.stop());

const context = (authorizer: Authorizer = allowAll) => ({ authorizer, datacenter: 'dc1', noteFiltered: () => undefined });

function operator(access: 'read' | 'write'): Authorizer {
  return {
    ...allowAll,
    accessorId: 'a',
    allows: (resource, _, wanted) => resource === 'operator' && (access === 'write' || wanted === 'read'),
  };
}

describe('ConnectCA.Roots', () => {
  it('returns the same fields as Consul', async () => {
    await ca.start();
    const { Roots, ActiveRootID, TrustDomain } = reads['ConnectCA.Roots'](harness.reader());
    const [root] = Roots;
    expect(ActiveRootID).toBe(root?.ID);
    expect(TrustDomain).toBe(`${root?.ExternalTrustDomain}.consul`);
    expect(Object.keys(root ?? {}).toSorted()).toEqual(
      [
        ['ID', 'Name', 'SerialNumber', 'SigningKeyID', 'ExternalTrustDomain', 'NotBefore', 'NotAfter', 'RootCert', 'IntermediateCerts'],
        ['Active', 'PrivateKeyType', 'PrivateKeyBits', 'CreateIndex', 'ModifyIndex'],
      ]
        .flat()
        .toSorted(),
    );
    expect(root).toMatchObject({ IntermediateCerts: null, Active: true, NotBefore: '2025-12-31T23:59:00Z' });
    expect(root?.ID).toMatch(/^([0-9a-f]{2}:){19}[0-9a-f]{2}$/);
    expect(root?.SigningKeyID).toMatch(/^([0-9a-f]{2}:){31}[0-9a-f]{2}$/);
  });

  it('lists roots by id after a rotation, without the time at which they were rotated out', async () => {
    await ca.start();
    await ca.configure(caRequest({ PrivateKeyBits: 384 }));
    const { Roots } = reads['ConnectCA.Roots'](harness.reader());
    const ids = Roots.map((root) => root.ID);
    expect(ids).toEqual(ids.toSorted());
    expect(Roots.map((root) => 'RotatedOutAt' in root)).toEqual([false, false]);
    expect(Roots.find((root) => root.Active)?.IntermediateCerts?.length).toBe(1);
  });

  it('has an index that changes only with the roots and the configuration', async () => {
    await ca.start();
    const indexOf = (): number => {
      const reader = harness.reader();
      reads['ConnectCA.Roots'](reader);
      return reader.resultIndex();
    };
    const before = indexOf();
    await ca.sign(await harness.csr(harness.serviceId('web')), allowAll);
    expect(indexOf()).toBe(before);
    expect(await ca.configure(caRequest({ LeafCertTTL: '24h' }))).toBe(indexOf());
    expect(indexOf()).toBeGreaterThan(before);
  });

  it('fails until the CA is initialized', () => {
    expect(() => reads['ConnectCA.Roots'](harness.reader())).toThrow('CA has not finished initializing');
  });
});

describe('ConnectCA.ConfigurationGet', () => {
  it('returns the configuration as it was set', async () => {
    await ca.start();
    await ca.configure(caRequest({ LeafCertTTL: '48h' }));
    expect(reads['ConnectCA.ConfigurationGet'](harness.reader())).toMatchObject({
      Provider: 'consul',
      Config: { LeafCertTTL: '48h' },
      State: null,
      ForceWithoutCrossSigning: false,
    });
  });

  it('never returns the private key, and requires operator:write (CVE-2020-28053)', async () => {
    await ca.start();
    const [generated] = [...harness.reader().scan(caProviderTable)];
    await ca.configure(caRequest({ private_key: generated?.PrivateKey }));
    const shown = JSON.stringify([
      reads['ConnectCA.ConfigurationGet'](harness.reader()),
      reads['ConnectCA.Roots'](harness.reader()),
      harness.logger.lines,
    ]);
    expect(shown).toContain('"private_key":"<hidden>"');
    expect(shown).not.toContain('PRIVATE KEY');
    const { acl } = METHODS['ConnectCA.ConfigurationGet'];
    expect(() => enforceAclRule(acl, {}, context(operator('read')))).toThrow('operator:write');
  });
});

describe('writes of the CA', () => {
  const writeContext = (authorizer: Authorizer) =>
    ({ ...harness.deps, options: {}, authorizer, datacenter: 'dc1' }) satisfies Parameters<
      ReturnType<typeof createConnectCaWrites>['ConnectCA.Sign']
    >[1];

  it('require operator:write for the configuration', async () => {
    await ca.start();
    const write = createConnectCaWrites(ca)['ConnectCA.ConfigurationSet'];
    const { acl } = METHODS['ConnectCA.ConfigurationSet'];
    expect(() => enforceAclRule(acl, caRequest({}), writeContext(operator('read')))).toThrow('operator:write');
    const { index } = await write(caRequest({ LeafCertTTL: '24h' }), writeContext(operator('write')));
    expect(index).toBe(harness.store.appliedIndex);
  });

  it('sign with the permissions that the caller has once the CA is ready', async () => {
    let current: Authorizer = allowAll;
    const caller = {
      ...writeContext(allowAll),
      get authorizer() {
        return current;
      },
    };
    await ca.start();
    const csr = await harness.csr(harness.serviceId('web'));
    const signing = createConnectCaWrites(ca)['ConnectCA.Sign']({ csr }, caller);
    current = operator('write');
    await expect(signing).rejects.toThrow("lacks permission 'service:write'");
  });

  it('fail, like its reads, when Connect is disabled', async () => {
    const off = createConnectCaWrites(null);
    const message = 'Connect must be enabled in order to use this endpoint';
    await expect(off['ConnectCA.Sign']({ csr: '' }, writeContext(allowAll))).rejects.toThrow(message);
    await expect(off['ConnectCA.ConfigurationSet'](caRequest({}), writeContext(allowAll))).rejects.toThrow(message);
    expect(() => createConnectCaReads(null)['ConnectCA.Roots'](harness.reader())).toThrow(message);
  });
});
