import { generateKeyPairSync } from 'node:crypto';
import fs, { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { buildLeaf } from './certificate/build.ts';
import { permittedDomainsExtension, rawExtension } from './certificate/extensions-write.ts';
import { permittedDomainsOf } from './certificate/name-constraints.ts';
import { parseCertificate } from './certificate/parse.ts';
import { createCsr, parseCsr, verifyIntermediateCsr } from './csr/csr.ts';
import { Oid } from './der/index.ts';
import { readKeySet } from './keys/key-set.ts';
import { spkiDer } from './keys/keys.ts';
import { encodePem } from './pem/pem.ts';
import { parseBuiltinCaConfig } from './provider/builtin/config.ts';
import { BuiltinCaProvider } from './provider/builtin/provider.ts';
import { lazyCaProvider } from './provider/factories.ts';
import { CommandCaProvider } from './provider/plugin/command.ts';
import { formatSpiffeId } from './spiffe/spiffe.ts';
import { createTestCa, MemoryCaStore } from './testing/index.ts';
import { loadCas, loadTlsFiles, readMachineCasNow, readPrivateKey, readTlsFile } from './tls/index.ts';
import { verifyPeer } from './verify/verify-peer.ts';

const clock = new FakeClock();
const ca = await createTestCa();
const id = ca.serviceId('web');
const leaf = await ca.issue(id);
const { key } = leaf;

describe('a certificate', () => {
  const extension = (oid: string, hex: string) => rawExtension(oid, false, Buffer.from(hex, 'hex'));

  it.each([
    ['too many extensions', Array.from({ length: 33 }, (_, arc) => extension(`1.2.3.${arc}`, '0500'))],
    ['default value encoded', [extension(Oid.basicConstraints, '3003010100')]],
    ['integer too large', [extension(Oid.basicConstraints, '300a0101ff02050100000000')]],
    ['unknown key usage', [extension(Oid.keyUsage, '0303060040')]],
    ['too many name constraints', [permittedDomainsExtension(Array.from({ length: 129 }, (_, number) => `${number}.test`))]],
  ])('is malformed with the reason "%s"', async (reason, extensions) => {
    const { certDer } = await ca.craft(extensions);
    expect(() => permittedDomainsOf(parseCertificate(certDer))).toThrow(`malformed DER: ${reason}`);
  });

  it('authenticates no peer when its verification throws', () => {
    vi.spyOn(ca.bundle, 'cachedChain').mockImplementationOnce(() => {
      throw new RangeError('out of memory');
    });
    const verification = verifyPeer({ leafDer: leaf.certDer, intermediatesDer: [], roots: ca.bundle, nowMs: clock.now() });
    expect(verification).toEqual({ ok: false, code: 'malformed', reason: 'certificate cannot be read' });
  });

  it('authenticates no peer with a key of an unknown type', () => {
    const spki = spkiDer(generateKeyPairSync('ed25519').publicKey);
    const nowMs = clock.now();
    const { raw } = parseCertificate(buildLeaf({ signer: ca.signer, serial: 1, id, spki, notBeforeMs: nowMs, notAfterMs: nowMs + 1000 }));
    expect(verifyPeer({ leafDer: raw, intermediatesDer: [], roots: ca.bundle, nowMs })).toMatchObject({
      ok: false,
      code: 'weak-algorithm',
    });
  });
});

describe('a request', () => {
  it('is not created with an invalid name', () => {
    expect(() => createCsr({ id, key, dnsNames: ['two words'] })).toThrow('outside printable ASCII');
    expect(() => createCsr({ id, key, ips: ['10.0.0'] })).toThrow('malformed IP address');
    expect(() => formatSpiffeId(ca.serviceId('a'.repeat(2048)))).toThrow('over 2048 bytes');
  });

  it('for an intermediate needs a valid signature and one URI', () => {
    const csr = parseCsr(createCsr({ id: { kind: 'signing', trustDomain: ca.trustDomain }, key }));
    const extensions = { ...csr.extensions, names: { ...csr.extensions.names, uris: [] } };
    expect(() => verifyIntermediateCsr({ ...csr, signedBytes: csr.raw }, ca.trustDomain)).toThrow('signature of certificate request');
    expect(() => verifyIntermediateCsr({ ...csr, extensions }, ca.trustDomain)).toThrow('unexpected number of URIs: 0');
  });
});

describe('a key set', () => {
  it('has at most 256 keys', () => {
    const withKeys = (length: number): string => JSON.stringify({ keys: Array.from({ length }, () => ({ kty: 'oct', k: 'AQ' })) });
    expect(readKeySet(withKeys(256))).toHaveLength(256);
    expect(() => readKeySet(withKeys(257))).toThrow('more than 256 keys');
  });
});

describe('a provider', () => {
  const options = { clusterId: ca.clusterId, datacenter: 'dc1', config: {}, state: null };
  const builtin = () => new BuiltinCaProvider({ store: new MemoryCaStore(), clock, random: seededRandom(1) });
  const command = () => new CommandCaProvider(async () => ({ exit: 0, stdout: '', stderr: '' }));

  it.each([
    ['built in', builtin],
    ['a command', command],
    ['loaded on demand', lazyCaProvider({ load: async () => builtin() })],
  ])('that is %s has no state before it is configured', (_kind, create) => {
    expect(() => create().state()).toThrow('provider not initialized');
  });

  it('that is built in neither uses nor cross-signs a leaf as a root', async () => {
    expect(() => parseBuiltinCaConfig({ PrivateKey: leaf.keyPem, RootCert: leaf.certPem })).toThrow('not a CA certificate');
    const provider = builtin();
    await provider.configure(options);
    await expect(provider.crossSign(parseCertificate(leaf.certDer))).rejects.toMatchObject({ code: 'invalid-certificate' });
  });

  it('that is a command signs no leaf before it has a root, and no intermediate', async () => {
    const provider = command();
    await provider.configure(options);
    await expect(provider.sign({ id, csr: parseCsr(createCsr({ id, key })) })).rejects.toMatchObject({ code: 'not-initialized' });
    await expect(provider.signIntermediate()).rejects.toMatchObject({ code: 'invalid-csr' });
  });
});

describe('TLS files', () => {
  function folderWith(files: Readonly<Record<string, string>>): string {
    const folder = mkdtempSync(join(tmpdir(), 'lictor-pki-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    return folder;
  }

  it('are not read from a folder of CAs that is missing, a file or too large', () => {
    const folder = folderWith(Object.fromEntries(Array.from({ length: 1001 }, (_, number) => [number, ''])));
    const load = (name: string) => () => loadCas({ caFile: '', caPath: join(folder, name) }, clock.now());
    expect(load('missing')).toThrow('no such file or directory');
    expect(load('0')).toThrow('is a file, not a folder');
    expect(load('')).toThrow('has 1001 files');
  });

  it('of the machine are not skipped for lack of descriptors', () => {
    const folder = folderWith({ bundle: ca.rootPem });
    const read = vi.spyOn(fs, 'readFileSync').mockImplementationOnce(() => {
      throw Object.assign(new Error('too many open files'), { code: 'EMFILE', syscall: 'open' });
    });
    syncBuiltinESMExports();
    onTestFinished(() => {
      read.mockRestore();
      syncBuiltinESMExports();
    });
    expect(() => readMachineCasNow({ SSL_CERT_FILE: join(folder, 'bundle'), SSL_CERT_DIR: folder })).toThrow('too many open files');
  });

  it('have at most 4 MiB', () => {
    expect(() => readTlsFile(join(folderWith({ big: 'x'.repeat(4 * 1024 * 1024 + 1) }), 'big'))).toThrow('is over 4194304 bytes');
  });

  it('are refused with cipher suites that OpenSSL does not know', () => {
    const file = join(folderWith({ pair: leaf.certPem + leaf.keyPem }), 'pair');
    const files = { caFile: '', caPath: '', certFile: file, keyFile: file };
    expect(() => loadTlsFiles(files, clock.now(), { minVersion: 'TLSv1.2', ciphers: 'UNKNOWN' })).toThrow(
      `${file}: none of the cipher suites`,
    );
  });

  it.each([
    ['keys of the kind "DSA PRIVATE KEY" are not supported', encodePem('DSA PRIVATE KEY', Buffer.from('key'))],
    ['key.pem:1: the private key is damaged', encodePem('EC PRIVATE KEY', Buffer.from('key'))],
    ['holds no PEM text ("-----BEGIN ..."); ', 'caf\u00e9 key'],
  ])('with a bad key say: %s', (message, text) => {
    expect(() => readPrivateKey(Buffer.from(text, 'latin1'), 'key.pem')).toThrow(message);
  });
});
