import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { parseVaultCaConfig } from './config.ts';

const MOUNTS = { RootPKIPath: 'root', IntermediatePKIPath: 'inter' };
const VALID = { ...MOUNTS, Token: 'canary' };
const login = (Type: string, Params: object = {}) => ({ ...MOUNTS, AuthMethod: { Type, Params } });

describe("Vault's settings", () => {
  it('are the same in the spellings of the API and of files', () => {
    const api = {
      Address: 'https://vault:8200',
      Namespace: 'a',
      RootPKIPath: '/pki//root/',
      RootPKINamespace: 'b',
      IntermediatePKIPath: 'inter',
      IntermediatePKINamespace: 'c',
      CAFile: 'ca',
      CAPath: 'cas',
      CertFile: 'cert',
      KeyFile: 'key',
      TLSServerName: 'name',
      TLSSkipVerify: true,
      AuthMethod: { Type: 'userpass', MountPath: 'people', Params: { username: 'ann' } },
    };
    const file = {
      address: 'https://vault:8200',
      namespace: 'a',
      root_pki_path: 'pki/root',
      root_pki_namespace: 'b',
      intermediate_pki_path: 'inter/',
      intermediate_pki_namespace: 'c',
      ca_file: 'ca',
      ca_path: 'cas',
      cert_file: 'cert',
      key_file: 'key',
      tls_server_name: 'name',
      tls_skip_verify: 'true',
      auth_method: [{ type: 'userpass', mount_path: 'people', params: [{ username: 'ann' }] }],
    };
    expect(parseVaultCaConfig(file, {})).toEqual(parseVaultCaConfig(api, {}));
    expect(parseVaultCaConfig(api, {})).toMatchObject({
      root: { path: 'pki/root', namespace: 'b' },
      intermediate: { path: 'inter', namespace: 'c' },
      tls: { caFile: 'ca', caPath: 'cas', certFile: 'cert', keyFile: 'key', serverName: 'name', isVerified: false },
      credentials: { loginPath: 'auth/people/login/ann' },
    });
  });

  it("come from the variables of Vault's client when they are absent", () => {
    const environment = { VAULT_ADDR: 'https://other:1', VAULT_NAMESPACE: 'team', VAULT_CACERT: 'machine.pem', VAULT_SKIP_VERIFY: 'false' };
    const config = parseVaultCaConfig(VALID, environment);
    expect(config).toMatchObject({
      address: { host: 'other:1' },
      root: { namespace: 'team' },
      tls: { caFile: 'machine.pem', isVerified: true },
    });
    expect(parseVaultCaConfig({ ...VALID, CAPath: 'own' }, environment).tls).toMatchObject({ caFile: '', caPath: 'own' });
    expect(inspect(config)).not.toContain('canary');
  });

  it.each([
    [login('kubernetes', { role: 'ca' }), 'auth/kubernetes/login', { file: '/var/run/secrets/kubernetes.io/serviceaccount/token' }],
    [login('aws', { pkcs7: 'x' }), 'auth/aws/login', { kind: 'given' }],
    [login('gcp', { jwt: 'x' }), 'auth/gcp/login', { kind: 'given' }],
    [login('oci', { role: 'ca' }), 'auth/oci/login/ca', { kind: 'given' }],
    [login('github', { token: 'x' }), 'auth/github/login', { params: { token: 'x' } }],
  ])('lead to a login: %j', (raw, loginPath, source) => {
    expect(parseVaultCaConfig(raw, {}).credentials).toMatchObject({ loginPath, source });
  });

  it.each([
    [MOUNTS, 'must provide a Vault token or configure a Vault auth method'],
    [{ ...login('cert'), Token: 'x' }, 'but not both'],
    [{ ...VALID, RootPKIPath: '/' }, 'must provide a valid path to a root PKI backend'],
    [{ ...VALID, IntermediatePKIPath: '' }, 'must provide a valid path for the intermediate PKI backend'],
    [{ ...VALID, IntermediatePKIPath: 'root/' }, 'must be different mounts'],
    [{ ...VALID, RootPKIPath: '../sys' }, 'RootPKIPath must not contain'],
    [{ ...VALID, Address: 'vault:8200' }, 'Address must begin with'],
    [{ ...VALID, CertFile: 'cert' }, 'CertFile and KeyFile must be set together'],
    [{ ...VALID, LeafCertTTL: '1m' }, 'leaf cert TTL'],
    [login('token'), 'set Token in the CA configuration'],
    [login('magic'), 'auth method "magic" is not supported'],
    [login('ldap'), "missing 'username'"],
    [login('approle'), "missing 'role_id_file_path'"],
    [login('jwt', { role: 'ca' }), "missing 'path'"],
    [login('azure', { role: 'ca', resource: 'x' }), 'needs "jwt" in its params'],
  ])('are refused: %j', (raw, message) => {
    expect(() => parseVaultCaConfig(raw, {})).toThrow(message);
  });
});
