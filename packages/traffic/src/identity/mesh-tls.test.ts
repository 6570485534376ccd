import { expect, it } from 'vitest';
import { parseTlsSettings } from './mesh-tls.ts';

it.each([
  [{ CipherSuites: ['TLS_RSA_WITH_AES_128_CBC_SHA'] }, 'CipherSuites has no suite'],
  [{ ECDHCurves: ['X25519MLKEM768'], TLSMaxVersion: 'TLSv1_2' }, 'no group that is available with TLSv1.2'],
  [{ ECDHCurves: ['unknown'] }, 'no group that is available with TLSv1.3'],
])('refuses %j, with which no handshake could succeed', (settings, message) => {
  expect(() => parseTlsSettings(settings)).toThrow(message);
});

it('leaves out a group that OpenSSL lacks', () => {
  expect(parseTlsSettings({ ECDHCurves: ['unknown', 'P-256'] }).groups).toEqual(['P-256']);
});
