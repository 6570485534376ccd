import { generatePrivateKey } from '@lictor/pki/internal';
import { beforeEach, expect, it } from 'vitest';
import { caRequest, useTestCa } from './testing/harness.ts';

const mesh = useTestCa();
const named = (): unknown[] =>
  mesh.harness.logger.lines.filter(({ message }) => message === 'a setting of the CA has no effect').map(({ fields }) => fields['setting']);

beforeEach(() => mesh.ca.start());

it('a kind of key that the root does not get is refused, and nothing changes', async () => {
  const PrivateKey = (await generatePrivateKey()).pem.reveal();
  await mesh.ca.configure(caRequest({ PrivateKey }));
  const roots = mesh.harness.roots();
  await expect(mesh.ca.configure(caRequest({ PrivateKey, PrivateKeyBits: 384 }))).rejects.toThrow(
    'cannot change PrivateKeyBits: the root keeps its ec key of 256 bits; remove PrivateKey and RootCert too',
  );
  expect([mesh.harness.roots(), mesh.providerRecords(), named()]).toEqual([roots, 1, []]);
});

it('other settings without an effect are named in the log', async () => {
  await mesh.ca.configure(caRequest({ LeafCertTL: '1h', leaf_cert_ttl: '2h', RootCertTTL: '9000h' }));
  await mesh.ca.configure(caRequest({ PrivateKeyBits: 256, PrivateKey: (await generatePrivateKey('ec', 384)).pem.reveal() }));
  expect(named()).toEqual(['RootCertTTL', 'LeafCertTL', 'PrivateKeyBits']);
});
