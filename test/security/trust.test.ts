import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, get } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { OtlpClient } from '@lictor/base/telemetry';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { readPage } from '@lictor/dataplane/internal/testing';
import { jwtProviderSchema } from '@lictor/mesh/internal';
import { tlsOptionsForUrl, Trust } from '@lictor/pki/internal';
import { hasOpenssl } from '@lictor/pki/testing';
import { decode } from '@lictor/protocol/internal';
import { createClient } from '@lictor/sdk';
import { systemNetwork } from '@lictor/server/internal/testing';
import { type CertificateChain, createCertificateChain } from '@lictor/test-kit';
import { readKeys } from '@lictor/traffic/internal/testing';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';

/** An empty `caPem` means that none is configured. */
type Client = (url: URL, caPem: string) => Promise<unknown>;

const NEVER = new AbortController().signal;
const KEY_SET = JSON.stringify({ keys: [generateKeyPairSync('ed25519').publicKey.export({ format: 'jwk' })] });

const CLIENTS: Readonly<Record<string, Client>> = {
  'an auth method': (url, caPem) => systemNetwork.exchange({ url, caPem, headers: { host: 'other.test' } }, ['127.0.0.1'], NEVER),
  'a JWT provider': (url, caPem) => {
    const JWKSCluster = caPem === '' ? {} : { TLSCertificates: { TrustedCA: { InlineString: caPem } } };
    const { JSONWebKeySet = {} } = decode(jwtProviderSchema, { JSONWebKeySet: { Remote: { URI: url.href, JWKSCluster } } });
    return readKeys(JSONWebKeySet, new FakeClock(), NEVER);
  },
  'the SDK': async (url, caPem) => {
    await using client = createClient({ address: url.origin, tls: { caPem } });
    return await client.http.text('GET', '/');
  },
};

/** The root of `machine` is the only CA of the machine. */
let machine: CertificateChain;
let company: CertificateChain;

describe.skipIf(!hasOpenssl)('outgoing TLS', () => {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-trust-'));
  beforeAll(() => {
    machine = createCertificateChain('IP:127.0.0.1', 'DNS:localhost');
    company = createCertificateChain('IP:127.0.0.1');
    writeFileSync(join(folder, 'ca.pem'), machine.root);
    vi.stubEnv('SSL_CERT_FILE', join(folder, 'ca.pem'));
    vi.stubEnv('SSL_CERT_DIR', folder);
  });
  afterAll(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });

  describe.each(Object.entries(CLIENTS))('of %s', (_name, call) => {
    it.each(['root', 'issuingCa', 'leaf'] as const)('takes the configured %s as a trust anchor', async (anchor) => {
      await expect(call((await serve(company)).url, company[anchor])).resolves.toBeDefined();
    });

    it('trusts the CAs of the machine exactly when none is configured', async () => {
      const { url } = await serve(machine);
      await expect(call(url, '')).resolves.toBeDefined();
      await expect(call(url, company.root)).rejects.toThrow(/certificate/);
      await expect(call((await serve(company)).url, '')).rejects.toThrow(/certificate/);
    });

    it('sends a name as SNI, but no IP address', async () => {
      const { url, serverNames } = await serve(machine);
      await call(url, '');
      await call(byName(url), '');
      expect(serverNames).toEqual([false, 'localhost']);
    });

    it('refuses the certificate of another server', async () => {
      const other = createCertificateChain('DNS:other.test');
      const { url } = await serve(other);
      await expect(call(url, other.root)).rejects.toThrow('valid for other.test, not 127.0.0.1');
      await expect(call(byName(url), other.root)).rejects.toThrow('valid for other.test, not localhost');
    });

    it('still accepts a certificate that has only a common name', async () => {
      const old = createCertificateChain();
      await expect(call(byName((await serve(old)).url), old.root)).resolves.toBeDefined();
    });
  });

  it('of clients without a setting for a CA trusts those of the machine', async () => {
    const [known, unknown] = [(await serve(machine)).url, (await serve(company)).url];
    const otlp = new OtlpClient(new FakeClock(), new MemoryLogger(), NEVER, tlsOptionsForUrl);
    expect([await otlp.post({ url: known, headers: {} }, ''), await otlp.post({ url: unknown, headers: {} }, '')]).toEqual([true, false]);
    expect(await readPage(known.href)).toBe(KEY_SET);
    await expect(readPage(unknown.href)).rejects.toThrow(/certificate/);
  });

  it('trusts no server by an empty list of CAs', async () => {
    const { url } = await serve(machine);
    const [error] = await once(get(url, new Trust({ caPems: [] }).optionsFor(url.hostname)), 'error');
    expect(String(error)).toContain('issuer certificate');
  });
});

async function serve(chain: CertificateChain): Promise<{ readonly url: URL; readonly serverNames: readonly unknown[] }> {
  const serverNames: unknown[] = [];
  const server = createServer(chain.server, ({ socket }, response) => {
    serverNames.push((socket as TLSSocket).servername);
    response.end(KEY_SET);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { url: new URL(`https://127.0.0.1:${(server.address() as AddressInfo).port}`), serverNames };
}

function byName({ port }: URL): URL {
  return new URL(`https://localhost:${port}`);
}
