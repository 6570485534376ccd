import type { SpiffeId } from '@lictor/pki/internal';
import { createTestCa, type TestCa } from '@lictor/pki/testing';
import { caRoot, decode, type IssuedCert } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { type AuthenticatedPeer, reauthenticate } from './authenticate.ts';
import { CredentialStore } from './credentials.ts';

const [own, east, west] = [await createTestCa(), await createTestCa({ clusterId: 'east' }), await createTestCa({ clusterId: 'west' })];
const bundleOf = (ca: TestCa) => ({ PeerName: ca.clusterId, TrustDomain: ca.trustDomain, Datacenter: 'dc1', RootPEMs: [ca.rootPem] });
const gatewayOf = ({ trustDomain }: TestCa): SpiffeId => ({ kind: 'mesh-gateway', trustDomain, partition: 'default', datacenter: 'dc1' });

describe('a proxy whose service is exported to east, and that calls west', () => {
  it.each([
    ['accepts a service of east', east, east.serviceId('web'), 'east', true],
    ['refuses a service of west', west, west.serviceId('web'), 'west', false],
    ['refuses our identity from the CA of east', east, own.serviceId('web'), undefined, false],
    ['refuses an identity of east from the CA of west', west, east.serviceId('web'), 'east', false],
    ['refuses the mesh gateway of east', east, gatewayOf(east), 'east', false],
  ])('%s as a caller', async (_what, issuer, id, peerName, ok) => {
    const store = new CredentialStore();
    const leaf = await own.issue(own.serviceId('api'));
    store.setPeers({ callers: [bundleOf(east)], callees: [bundleOf(west)] });
    store.setRoots({ ActiveRootID: '', TrustDomain: own.trustDomain, Roots: [decode(caRoot, { RootCert: own.rootPem })] });
    store.setLeaf({ CertPEM: leaf.certPem, PrivateKeyPEM: leaf.keyPem } as IssuedCert);
    const shown: Partial<AuthenticatedPeer> = { leafDer: (await issuer.issue(id)).certDer, intermediatesDer: [], peerName };
    expect(reauthenticate(shown as AuthenticatedPeer, store.current!, Date.UTC(2026, 0, 2))).toMatchObject({ ok });
  });
});
