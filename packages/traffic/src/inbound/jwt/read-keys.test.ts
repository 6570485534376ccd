import { createServer } from 'node:net';
import { FakeClock } from '@lictor/base/testing';
import { jwtProviderSchema } from '@lictor/mesh/internal';
import { decode } from '@lictor/protocol/internal';
import { expect, it } from 'vitest';
import { listenForTest } from '../../http/testing/peers.ts';
import { readKeys } from './read-keys.ts';

function read(JSONWebKeySet: object): Promise<unknown> {
  const provider = decode(jwtProviderSchema, { JSONWebKeySet });
  return readKeys(provider.JSONWebKeySet ?? {}, new FakeClock(), new AbortController().signal);
}

it('refuses a provider without keys, and a folder in place of a file', async () => {
  await expect(read({})).rejects.toThrow('the provider has no key set');
  await expect(read({ Local: { Filename: import.meta.dirname } })).rejects.toThrow('is not a regular file');
});

it.each([
  [{ CaCertificateProviderInstance: { InstanceName: 'ca' } }, 'is not supported'],
  [{ TrustedCA: { EnvironmentVariable: 'UNSET_TEST_CA' } }, 'the environment variable UNSET_TEST_CA is empty'],
])("does not fall back to the machine's CAs with %j", async (TLSCertificates, message) => {
  const { port, sockets } = await listenForTest(createServer());
  await expect(read({ Remote: { URI: `https://127.0.0.1:${port}/`, JWKSCluster: { TLSCertificates } } })).rejects.toThrow(message);
  expect(sockets).toEqual([]);
});
