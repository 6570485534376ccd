import { describe, expect, it } from 'vitest';
import { hideCaSecrets, restoreCaSecrets, secretValuesOf } from './secrets.ts';

describe('a secret inside another setting', () => {
  const keys = ['AuthMethod.Params.secret_id'];
  const fromFile = { auth_method: [{ type: 'approle', params: [{ secret_id: 'canary', role: 'ca' }] }] };

  it('is hidden alone, also in the blocks of HCL', () => {
    expect(hideCaSecrets(fromFile, keys)).toEqual({ auth_method: [{ type: 'approle', params: [{ secret_id: '<hidden>', role: 'ca' }] }] });
    expect(secretValuesOf(fromFile, keys)).toEqual(['canary']);
  });

  it('is restored in any spelling', () => {
    const written = { AuthMethod: { Params: { secret_id: '<hidden>', role: '<hidden>' } } };
    expect(restoreCaSecrets(written, fromFile, keys)).toEqual({ AuthMethod: { Params: { secret_id: 'canary', role: '<hidden>' } } });
  });
});

describe('a public setting', () => {
  const certificate = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';

  it('is shown while it has only certificates', () => {
    expect(hideCaSecrets({ RootCert: certificate }, [])).toEqual({ RootCert: certificate });
  });

  it('is hidden and restored when it contains a private key', () => {
    const stored = { RootCert: `${certificate}-----BEGIN EC PRIVATE KEY-----\nAAAA\n-----END EC PRIVATE KEY-----\n` };
    expect(hideCaSecrets(stored, [])).toEqual({ RootCert: '<hidden>' });
    expect(restoreCaSecrets({ RootCert: '<hidden>' }, stored, [])).toEqual(stored);
  });
});
