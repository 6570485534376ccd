import { createHash, createPublicKey } from 'node:crypto';
import { Secret } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { PkiError } from '../errors.ts';
import { generatePrivateKey, keyId, keyInfo, parsePrivateKey, publicKeyOf } from './keys.ts';
import { signWith, verifySignature } from './signature.ts';

describe('private keys', () => {
  it.each([
    ['ec', 224],
    ['ec', 256],
    ['ec', 384],
    ['ec', 521],
    ['rsa', 2048],
  ] as const)('%s %i round-trips through its PEM and signs', async (type, bits) => {
    const made = await generatePrivateKey(type, bits);
    expect(keyInfo(made.key)).toEqual({ type, bits });
    expect(made.pem.reveal()).toMatch(type === 'ec' ? /^-----BEGIN EC PRIVATE KEY-----\n/ : /^-----BEGIN RSA PRIVATE KEY-----\n/);
    const read = parsePrivateKey(made.pem);
    expect(read.pem.reveal()).toBe(made.pem.reveal());
    const algorithm = type === 'ec' ? '1.2.840.10045.4.3.2' : '1.2.840.113549.1.1.11';
    const signature = signWith(read, Buffer.from('data'));
    expect(verifySignature(algorithm, publicKeyOf(made), Buffer.from('data'), signature)).toBe(true);
    expect(verifySignature(algorithm, publicKeyOf(made), Buffer.from('date'), signature)).toBe(false);
  });

  it('can be PKCS #8, or PEM with the EC parameters that openssl writes first', async () => {
    const { key, pem } = await generatePrivateKey();
    const pkcs8 = key.export({ type: 'pkcs8', format: 'pem' }).toString();
    expect(parsePrivateKey(new Secret(pkcs8)).pem.reveal()).toBe(pem.reveal());
    const parameters = '-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n';
    expect(parsePrivateKey(new Secret(parameters + pem.reveal())).pem.reveal()).toBe(pem.reveal());
  });

  it('are not generated in unsupported sizes', async () => {
    await expect(generatePrivateKey('rsa', 1024)).rejects.toThrow(PkiError);
    await expect(generatePrivateKey('ec', 255)).rejects.toThrow(PkiError);
  });

  it('are hidden when they are printed', async () => {
    const made = await generatePrivateKey();
    expect(JSON.stringify(made.pem)).toBe('"<hidden>"');
    expect(() => parsePrivateKey(new Secret('-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----'))).toThrow(
      'unknown PEM block type for signing key: CERTIFICATE',
    );
  });

  it('have the SHA-256 of their SubjectPublicKeyInfo as id', async () => {
    const made = await generatePrivateKey();
    const spki = createPublicKey(made.key).export({ type: 'spki', format: 'der' });
    expect(keyId(publicKeyOf(made))).toEqual(createHash('sha256').update(spki).digest());
  });
});

describe('signatures', () => {
  it('are rejected with SHA-1, unknown algorithms, or an algorithm for another type of key', async () => {
    const made = await generatePrivateKey();
    const data = Buffer.from('data');
    const signature = signWith(made, data);
    for (const oid of ['1.2.840.10045.4.1', '1.2.3', '1.2.840.113549.1.1.11']) {
      expect(verifySignature(oid, publicKeyOf(made), data, signature)).toBe(false);
    }
  });

  it('are reported as invalid, without an exception, when they are malformed', async () => {
    const made = await generatePrivateKey();
    expect(verifySignature('1.2.840.10045.4.3.2', publicKeyOf(made), Buffer.from('data'), Buffer.from('garbage'))).toBe(false);
  });
});
