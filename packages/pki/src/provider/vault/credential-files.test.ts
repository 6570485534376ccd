import { describe, expect, it } from 'vitest';
import { parseVaultCaConfig } from './config.ts';
import { checkCredentialFiles } from './credential-files.ts';

const login = (Type: string, Params: object) => ({ RootPKIPath: 'root', IntermediatePKIPath: 'inter', AuthMethod: { Type, Params } });
const RULES = { caConfig: login('jwt', { role: 'ca', path: '/etc/lictor/jwt' }), folders: ['/run/vault/'] };

describe('a file of a login (CVE-2026-2808)', () => {
  it.each([
    login('kubernetes', { role: 'ca' }),
    login('jwt', { role: 'other', path: '/etc/lictor/jwt' }),
    login('approle', { role_id_file_path: '/run/vault/ids/role' }),
  ])('is read when the server names it or its folder: %j', (raw) => {
    expect(() => checkCredentialFiles(parseVaultCaConfig(raw, {}), RULES)).not.toThrow();
  });

  it.each([
    login('kubernetes', { role: 'ca', token_path: '/etc/lictor/token' }),
    login('jwt', { role: 'ca', path: '/run/vault/../token' }),
    login('approle', { role_id_file_path: '/run/vault-other/role' }),
    login('approle', { role_id_file_path: '/run/vault/role', secret_id_file_path: 'token' }),
    login('aws', { web_identity_token_file: '/etc/lictor/token' }),
    login('aws', { filename: '/etc/lictor/token' }),
  ])('is refused otherwise: %j', (raw) => {
    expect(() => checkCredentialFiles(parseVaultCaConfig(raw, {}), RULES)).toThrow('add its folder to connect.ca_credential_dirs');
  });
});
