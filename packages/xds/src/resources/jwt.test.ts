import { parseConfigEntry } from '@lictor/mesh/internal';
import { expect, it } from 'vitest';
import { buildResources } from '../build.ts';
import { readSnapshot } from '../testing/scenarios.ts';

it('warns of a source of CAs that Envoy does not get', () => {
  const snapshot = readSnapshot('sidecar-intentions', {
    ports: Array.from({ length: 10 }, (_, at) => 23_450 + at),
    folder: '/etc/scenario',
  });
  const JWKSCluster = { TLSCertificates: { CaCertificateProviderInstance: { InstanceName: 'company' } } };
  const JSONWebKeySet = { Remote: { URI: 'https://id.example.com/keys', JWKSCluster } };
  const Inbound = { ...snapshot.Inbound, JwtProviders: [parseConfigEntry({ Kind: 'jwt-provider', Name: 'login', JSONWebKeySet })] };
  const { warnings } = buildResources({ ...snapshot, Inbound }, { envoyVersion: '1.40.0', discoversFilters: true });
  expect(warnings).toContainEqual(expect.stringContaining('jwt-provider/login: CaCertificateProviderInstance is ignored'));
});
