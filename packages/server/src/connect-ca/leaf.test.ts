import { setImmediate as nextTurn } from 'node:timers/promises';
import { allowAll, type Authorizer } from '@lictor/mesh/internal';
import { createCsr, generatePrivateKey, parseCertificate } from '@lictor/pki/internal';
import { describe, expect, it, vi } from 'vitest';
import { caRequest, useTestCa } from './testing/harness.ts';

const mesh = useTestCa();

describe('signing a leaf', () => {
  it('returns the leaf with its chain and a log index', async () => {
    await mesh.ca.start();
    const { index, value } = await mesh.ca.sign(await mesh.harness.csr(mesh.harness.serviceId('web')), allowAll);
    expect(value).toMatchObject({
      Service: 'web',
      ServiceURI: `spiffe://${mesh.harness.trustDomain()}/ns/default/dc/dc1/svc/web`,
      ValidAfter: '2025-12-31T23:59:00Z',
      ValidBefore: '2026-01-03T23:59:00Z',
      CreateIndex: index,
      ModifyIndex: index,
    });
    expect(value.SerialNumber).toMatch(/^[0-9a-f]{2}(:[0-9a-f]{2})*$/);
    expect(value).not.toHaveProperty('PrivateKeyPEM');
    expect(index).toBeLessThanOrEqual(mesh.harness.store.appliedIndex);
  });

  it('verifies and signs a burst of requests in slices, between which the event loop turns', async () => {
    const { harness } = mesh;
    mesh.ca = harness.createCa({ caConfig: caRequest({ CSRMaxPerSecond: 0 }) });
    await mesh.ca.start();
    const csr = await harness.csr(harness.serviceId('web'));
    // Each verification and each signature takes a millisecond.
    let workMs = 0;
    const startMs = harness.clock.monotonic();
    vi.spyOn(harness.clock, 'monotonic').mockImplementation(() => startMs + workMs);
    const authorizer: Authorizer = { ...allowAll, allows: () => ++workMs > 0 };
    const signed = Array.from({ length: 40 }, () => mesh.ca.sign(csr, authorizer).then(() => workMs++));
    for (let beforeMs = 0; beforeMs < 80; beforeMs = workMs) {
      await nextTurn();
      expect(workMs - beforeMs).toBeLessThan(10);
    }
    await Promise.all(signed);
  });

  it('never uses a serial number twice', async () => {
    await mesh.ca.start();
    const serials = new Set<string>();
    for (let count = 0; count < 20; count++) {
      serials.add(parseCertificate((await mesh.leafFor('web'))[0] ?? Buffer.alloc(0)).serialHex);
      await mesh.harness.clock.advance(1000);
    }
    serials.add(parseCertificate(mesh.harness.activeRoot().RootCert).serialHex);
    expect(serials.size).toBe(21);
  });

  it('requires service:write for services and node:write for agents', async () => {
    await mesh.ca.start();
    const asked: string[] = [];
    const denyAll: Authorizer = {
      accessorId: 'a',
      allows: (resource, segment, access) => {
        asked.push(`${resource} ${segment} ${access}`);
        return false;
      },
      allowsPrefix: () => false,
      allowsAny: () => false,
    };
    const agent = { kind: 'agent', trustDomain: 'dummy.consul', partition: 'default', datacenter: 'dc1', node: 'n1' } as const;
    await expect(mesh.ca.sign(await mesh.harness.csr(mesh.harness.serviceId('web')), denyAll)).rejects.toMatchObject({
      code: 'permission-denied',
    });
    await expect(mesh.ca.sign(await mesh.harness.csr(agent), denyAll)).rejects.toMatchObject({ code: 'permission-denied' });
    expect(asked).toEqual(['service web write', 'node n1 write']);
  });

  it('puts the trust domain into certificates of agents, which do not know it yet', async () => {
    await mesh.ca.start();
    const agent = { kind: 'agent', trustDomain: 'dummy.consul', partition: 'default', datacenter: 'dc1', node: 'n1' } as const;
    const { value } = await mesh.ca.sign(await mesh.harness.csr(agent), allowAll);
    expect(value).toMatchObject({ Agent: 'n1', AgentURI: `spiffe://${mesh.harness.trustDomain()}/agent/client/dc/dc1/id/n1` });
  });

  it('allows agents the names of their hosts, but not those of servers (CVE-2021-37219)', async () => {
    await mesh.ca.start();
    const agent = { kind: 'agent', trustDomain: 'dummy.consul', partition: 'default', datacenter: 'dc1', node: 'n1' } as const;
    const key = await generatePrivateKey();
    const request = (dnsName: string, ip: string): string => createCsr({ id: agent, key, dnsNames: [dnsName], ips: [ip] });
    const { value } = await mesh.ca.sign(request('localhost', '127.0.0.1'), allowAll);
    expect(parseCertificate(value.CertPEM)).toMatchObject({ dnsNames: ['localhost'], ips: ['127.0.0.1'] });
    await mesh.harness.clock.advance(1_000);
    const { value: named } = await mesh.ca.sign(request('n1.node.dc1.consul', '10.0.0.1'), allowAll);
    expect(parseCertificate(named.CertPEM)).toMatchObject({ dnsNames: ['n1.node.dc1.consul'], ips: ['10.0.0.1'] });
    const ofPeering = `x.peering.${mesh.harness.trustDomain()}`;
    for (const name of [
      'server.dc1.consul',
      'SERVER.dc1.consul',
      'n1.server.dc1.consul',
      '*.dc1.consul',
      'n1..consul',
      'n1/x',
      ofPeering,
    ]) {
      await expect(mesh.ca.sign(request(name, '::1'), allowAll)).rejects.toThrow(`DNS name that is not allowed: ${name}`);
    }
    const service = { id: mesh.harness.serviceId('web'), key };
    await expect(mesh.ca.sign(createCsr({ ...service, dnsNames: ['localhost'] }), allowAll)).rejects.toThrow('not allowed: localhost');
    await expect(mesh.ca.sign(createCsr({ ...service, ips: ['127.0.0.1'] }), allowAll)).rejects.toThrow('not allowed: 127.0.0.1');
    await expect(mesh.ca.sign(createCsr({ id: { ...agent, datacenter: 'dc2' }, key }), allowAll)).rejects.toThrow(
      'different datacenter: dc2',
    );
  });

  it.each([
    ['another datacenter', { datacenter: 'dc2' }, 'SPIFFE ID in CSR from a different datacenter: dc2, we are dc1'],
    ['another trust domain', { trustDomain: 'other.consul' }, 'SPIFFE ID in CSR from a different trust domain: other.consul, we are '],
    ['another partition', { partition: 'team' }, 'SPIFFE ID in CSR from a different partition: team'],
    ['another namespace', { namespace: 'team' }, 'SPIFFE ID in CSR from a different namespace: team'],
  ])('refuses an id of %s (CVE-2022-40716)', async (_, change, message) => {
    await mesh.ca.start();
    const id = { ...mesh.harness.serviceId('web'), ...change };
    const signing = mesh.ca.sign(await mesh.harness.csr(id), allowAll);
    await expect(signing).rejects.toThrow(message);
    await expect(signing).rejects.toMatchObject({ code: 'invalid-argument' });
  });

  it('refuses ids of a CA, and invalid requests', async () => {
    await mesh.ca.start();
    const signing = { kind: 'signing', trustDomain: mesh.harness.trustDomain() } as const;
    await expect(mesh.ca.sign(await mesh.harness.csr(signing), allowAll)).rejects.toThrow('must be a service, mesh-gateway, or agent ID');
    await expect(mesh.ca.sign('garbage', allowAll)).rejects.toThrow('no PEM-encoded data found');
  });
});

describe('rate limits', () => {
  it('of less than two per second refuse the second request at once', async () => {
    await mesh.ca.start();
    await mesh.ca.configure(caRequest({ CSRMaxPerSecond: 0.2 }));
    await mesh.leafFor('web');
    const second = mesh.leafFor('web');
    await expect(second).rejects.toThrow('Rate limit reached, try again later');
    await expect(second).rejects.toMatchObject({ code: 'rate-limited', httpStatus: 429 });
    await mesh.harness.clock.advance(5000);
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });
});
