import { invalidConfig } from '../../errors.ts';

export type LoginParams = Readonly<Record<string, unknown>>;

/** Says where the body of a login comes from. All but `given` are read again for each login, because files and cloud credentials change. */
export type LoginSource =
  | { readonly kind: 'given'; readonly params: LoginParams }
  | { readonly kind: 'jwt-file'; readonly role: string; readonly file: string }
  | { readonly kind: 'approle-files'; readonly roleIdFile: string; readonly secretIdFile: string }
  | { readonly kind: 'aws'; readonly params: Readonly<Record<string, string>> };

export interface AuthMethod {
  readonly loginPath: string;
  readonly source: LoginSource;
}

/** The parameters that hold a credential in any of the supported auth methods. */
export const SECRET_LOGIN_PARAMS: readonly string[] = [
  'access_key',
  'access_token',
  'authorization',
  'iam_request_headers',
  'identity',
  'identity_request_headers',
  'identity_request_url',
  'jwt',
  'nonce',
  'passcode',
  'password',
  'pkcs7',
  'request_headers',
  'role_id',
  'secret_id',
  'secret_key',
  'session_token',
  'signature',
  'token',
  'totp',
];

export const KUBERNETES_TOKEN_FILE = '/var/run/secrets/kubernetes.io/serviceaccount/token';

/** The parameter that each of these methods takes as the last segment of its login path. */
const PATH_PARAMS: ReadonlyMap<string, string> = new Map([
  ['ldap', 'username'],
  ['oci', 'role'],
  ['okta', 'username'],
  ['radius', 'username'],
  ['userpass', 'username'],
]);

/** The methods for which Consul can ask a cloud's metadata service, and the parameter with which a login needs none. */
const CLOUD_PROOFS: ReadonlyMap<string, string> = new Map([
  ['alicloud', 'identity_request_headers'],
  ['azure', 'jwt'],
  ['gcp', 'jwt'],
]);

const PLAIN_METHODS: ReadonlySet<string> = new Set(['cert', 'cf', 'github', 'kerberos']);

/** @throws PkiError invalid-config */
export function parseAuthMethod(type: string, mountPath: string, params: LoginParams): AuthMethod {
  const source = sourceOf(type, params);
  const pathParam = PATH_PARAMS.get(type);
  const suffix = pathParam === undefined ? '' : required(params, pathParam);
  return { loginPath: cleanPath(`auth/${mountPath || type}/login/${suffix}`, 'the login path of AuthMethod'), source };
}

function sourceOf(type: string, params: LoginParams): LoginSource {
  const given: LoginSource = { kind: 'given', params };
  const has = (...names: readonly string[]): boolean => names.some((name) => textOf(params, name) !== '');
  switch (type) {
    case 'approle':
      if (has('role_id', 'secret_id')) return given;
      return {
        kind: 'approle-files',
        roleIdFile: required(params, 'role_id_file_path'),
        secretIdFile: textOf(params, 'secret_id_file_path'),
      };
    case 'jwt':
    case 'kubernetes': {
      const role = required(params, 'role');
      if (has('jwt')) return given;
      return {
        kind: 'jwt-file',
        role,
        file: type === 'jwt' ? required(params, 'path') : textOf(params, 'token_path') || KUBERNETES_TOKEN_FILE,
      };
    }
    case 'aws':
      if (has('identity', 'pkcs7', 'iam_http_request_method')) return given;
      return { kind: 'aws', params: Object.fromEntries(Object.keys(params).map((name) => [name, textOf(params, name)])) };
    case 'token':
      throw invalidConfig(`"token" is not an auth method here: set Token in the CA configuration instead`);
    default:
      checkPassedThrough(type, params);
      return given;
  }
}

function checkPassedThrough(type: string, params: LoginParams): void {
  if (PLAIN_METHODS.has(type) || PATH_PARAMS.has(type)) return;
  const proof = CLOUD_PROOFS.get(type);
  if (proof === undefined) throw invalidConfig(`auth method ${JSON.stringify(type)} is not supported`);
  if (params[proof] !== undefined) return;
  throw invalidConfig(
    `auth method "${type}" needs "${proof}" in its params, because Lictor does not fetch this cloud's credentials: ` +
      'use the method "jwt" with a file, or a Vault Proxy that logs in',
  );
}

function required(params: LoginParams, name: string): string {
  const text = textOf(params, name);
  if (text === '') throw invalidConfig(`missing '${name}' value in the params of AuthMethod`);
  return text;
}

function textOf(params: LoginParams, name: string): string {
  const value = params[name];
  return typeof value === 'string' || typeof value === 'number' ? String(value).trim() : '';
}

/**
 * Returns a path without empty segments, which Vault 2.0 refuses.
 * @param setting names the path's origin in the error
 * @throws PkiError invalid-config for `.` and `..`, which would lead to another endpoint
 */
export function cleanPath(path: string, setting: string): string {
  const segments = path.split('/').filter((segment) => segment !== '');
  if (segments.some((segment) => segment === '.' || segment === '..')) {
    throw invalidConfig(`${setting} must not contain "." or ".." as a segment`);
  }
  return segments.join('/');
}
