import { silentMetrics } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { allowAll } from '@lictor/mesh/internal';
import { createCsr, DEFAULT_PARTITION, generatePrivateKey } from '@lictor/pki/internal';
import { createTestCa } from '@lictor/pki/testing';
import { LictorError, type RpcRequest, Secret, type ServerRpc } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ConnectCa } from '../connect-ca/manager.ts';
import { type CaHarness, caRequest, createCaHarness } from '../connect-ca/testing/harness.ts';
import { createAutoEncryptWrites } from '../rpc/endpoints/auto-encrypt.ts';
import type { WriteContext } from '../rpc/types.ts';
import type { MeshTrust } from '../tls/index.ts';
import { createEnrollment, followMeshRoots } from './auto-encrypt.ts';

const denyAll = { ...allowAll, allows: () => false };
const REQUEST = { csr: 'csr', datacenter: 'dc1' };
const NOT_ALLOWED = 'AutoEncrypt.AllowTLS must be enabled in order to use this endpoint';

describe('callers without a client certificate', () => {
  const setUp = (isAllowed = true) => {
    const clock = new FakeClock();
    const calls: unknown[][] = [];
    const server = {
      call: (...call: unknown[]) => {
        calls.push(call);
        return Promise.resolve('signed');
      },
    } as unknown as ServerRpc;
    const handler = createEnrollment({ datacenter: 'dc1', isAllowed }, { clock, metrics: silentMetrics, server });
    const ask = (request: unknown, method = 'AutoEncrypt.Sign', options = {}): Promise<unknown> => handler({ method, request, options });
    return { clock, calls, ask };
  };

  it('can request one with their token, and other options are ignored', async () => {
    const { ask, calls } = setUp();
    const token = new Secret('t');
    const more = { token, datacenter: 'dc2', query: { minIndex: 5, maxWaitMs: 600_000 } };
    expect(await ask({ ...REQUEST, extra: 1 }, 'AutoEncrypt.Sign', more)).toBe('signed');
    expect(calls).toEqual([['AutoEncrypt.Sign', REQUEST, { token }]]);
  });

  it.each(['ConnectCA.Sign', 'KVS.Get', 'Snapshot.Restore', 'Status.Leader', '__proto__', 'x'.repeat(1_000)])(
    'cannot call %s',
    async (method) => {
      const { ask, calls } = setUp();
      await expect(ask(REQUEST, method)).rejects.toMatchObject({
        code: 'rejected',
        message: expect.stringMatching(/^rpc: can't find method .{1,90}$/),
      });
      expect(calls).toEqual([]);
    },
  );

  it.each([undefined, null, 'csr', {}, { csr: 'csr' }, { csr: 1, datacenter: 'dc1' }, { csr: 'csr', datacenter: ['dc1'] }])(
    'are refused when they send %j',
    async (request) => {
      const { ask, calls } = setUp();
      await expect(ask(request)).rejects.toMatchObject({ code: 'invalid-argument' });
      expect(calls).toEqual([]);
    },
  );

  it('are refused without allow_tls, and for another datacenter', async () => {
    await expect(setUp(false).ask(REQUEST)).rejects.toMatchObject({ message: NOT_ALLOWED, httpStatus: 500 });
    await expect(setUp().ask({ ...REQUEST, datacenter: 'dc2' })).rejects.toMatchObject({
      message: "mismatched datacenter (client_dc='dc2' server_dc='dc1'); check client has same datacenter set as servers",
    });
  });

  it('share one rate limit', async () => {
    const { ask, clock } = setUp();
    const asked = Array.from({ length: 60 }, () => ask(REQUEST).catch((error: unknown) => LictorError.from(error).message));
    await clock.advance(1_000);
    const answers = await Promise.all(asked);
    expect(answers.filter((answer) => answer === 'signed')).toHaveLength(26);
    expect(answers.filter((answer) => answer === 'Rate limit reached, try again later')).toHaveLength(34);
  });
});

describe('AutoEncrypt.Sign on the leader', () => {
  let harness: CaHarness;
  let ca: ConnectCa;
  beforeEach(async () => {
    harness = createCaHarness();
    ca = harness.createCa();
    await ca.start();
  });
  afterEach(() => ca.stop());

  const sign = (request: RpcRequest<'AutoEncrypt.Sign'>, { isAllowed = true, isEnabled = true, authorizer = allowAll } = {}) => {
    const services = { isAllowed, manualCaPems: () => ['agents'], verifiesServerHostname: true };
    const endpoints = createAutoEncryptWrites(isEnabled ? ca : null, services);
    const { deps } = harness;
    const context: WriteContext = { options: {}, ...deps, authorizer, datacenter: 'dc1', reader: () => harness.reader() };
    return endpoints['AutoEncrypt.Sign'](request, context);
  };

  it('returns the certificate, the roots of both CAs, and whether the names of servers are verified', async () => {
    const { value } = await sign({ csr: await createAgentCsrPem(), datacenter: 'dc1' });
    expect(value).toMatchObject({
      IssuedCert: { Agent: 'n1', AgentURI: `spiffe://${harness.trustDomain()}/agent/client/dc/dc1/id/n1` },
      ConnectCARoots: { TrustDomain: harness.trustDomain(), Roots: [{ RootCert: harness.activeRoot().RootCert }] },
      ManualCARoots: ['agents'],
      VerifyServerHostname: true,
    });
    expect(JSON.stringify(value)).not.toContain('PRIVATE KEY');
  });

  it('signs no certificate for a service, even with a token that allows everything', async () => {
    const csr = await createServiceCsrPem(harness.trustDomain());
    await expect(sign({ csr, datacenter: 'dc1' })).rejects.toThrow('SPIFFE ID in CSR must be an agent ID');
  });

  it('requires node:write', async () => {
    const csr = await createAgentCsrPem();
    await expect(sign({ csr, datacenter: 'dc1' }, { authorizer: denyAll })).rejects.toMatchObject({ code: 'permission-denied' });
  });

  it('is refused without allow_tls, without Connect, and for another datacenter', async () => {
    const csr = await createAgentCsrPem();
    await expect(sign({ csr, datacenter: 'dc1' }, { isAllowed: false })).rejects.toThrow(NOT_ALLOWED);
    await expect(sign({ csr, datacenter: 'dc1' }, { isEnabled: false })).rejects.toThrow(
      'Connect must be enabled in order to use this endpoint',
    );
    await expect(sign({ csr, datacenter: 'dc2' })).rejects.toThrow("mismatched datacenter (client_dc='dc2' server_dc='dc1')");
    await expect(sign({ csr: 'no csr', datacenter: 'dc1' })).rejects.toMatchObject({ code: 'invalid-argument' });
  });
});

describe('followMeshRoots', () => {
  it('trusts the roots of the mesh through every rotation, and keeps the old ones when new ones cannot be used', async () => {
    const harness = createCaHarness();
    const ca = harness.createCa();
    const trusted: MeshTrust[] = [];
    let failure: Error | undefined;
    const trustMesh = (mesh: MeshTrust): void => {
      if (failure !== undefined) throw failure;
      trusted.push(mesh);
    };
    const logger = new MemoryLogger();
    const admission = { caPems: [], verifiesServerHostname: true, trustMesh };
    const end = followMeshRoots('dc1', { store: harness.store, admission, logger });
    expect(trusted).toEqual([]);
    await ca.start();
    harness.store.commit();
    const [first] = trusted.slice(-1);
    expect(first).toMatchObject({ trustDomain: harness.trustDomain(), datacenter: 'dc1', rootPems: [harness.activeRoot().RootCert] });

    failure = new Error('unusable');
    await ca.configure(caRequest({ PrivateKeyType: 'ec', PrivateKeyBits: 384, LeafCertTTL: '1h' }));
    const before = trusted.length;
    harness.store.commit();
    expect(trusted).toHaveLength(before);

    failure = undefined;
    const { signer, rootPem } = await createTestCa({
      clusterId: harness.trustDomain().replace('.consul', ''),
      nowMs: harness.clock.now(),
    });
    await ca.configure(caRequest({ PrivateKey: signer.key.pem.reveal(), RootCert: rootPem }));
    harness.store.commit();
    // The root that could not be used is in the next list, too.
    expect(trusted.at(-1)?.rootPems).toEqual(harness.roots().map(({ RootCert }) => RootCert));
    expect(trusted.at(-1)?.rootPems).toContain(rootPem);
    end();
    const count = trusted.length;
    await ca.configure(caRequest({ LeafCertTTL: '2h', PrivateKey: signer.key.pem.reveal(), RootCert: rootPem }));
    harness.store.commit();
    expect(trusted).toHaveLength(count);
    ca.stop();
  });
});

const COMMON = { partition: DEFAULT_PARTITION, datacenter: 'dc1' } as const;

/** The request of an agent that does not know the trust domain yet. */
export async function createAgentCsrPem(node = 'n1'): Promise<string> {
  return createCsr({ id: { kind: 'agent', trustDomain: 'unknown', node, ...COMMON }, key: await generatePrivateKey() });
}

export async function createServiceCsrPem(trustDomain: string): Promise<string> {
  return createCsr({
    id: { kind: 'service', trustDomain, namespace: 'default', service: 'web', ...COMMON },
    key: await generatePrivateKey(),
  });
}
