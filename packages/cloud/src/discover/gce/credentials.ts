import { sign } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { schema } from '@lictor/protocol';
import { parseEndpoint } from '../../http.ts';
import { during } from '../during.ts';
import { fields, parseJson } from '../json.ts';
import { formRequest, requestAuthorization } from '../oauth.ts';
import type { Search } from '../search.ts';
import { metadataRequest } from './metadata.ts';

const SCOPE = 'https://www.googleapis.com/auth/compute.readonly';
const TOKEN_URL = 'https://oauth2.googleapis.com/token';
const ASSERTION_TTL_S = 600;
/** Google refuses an assertion from its own future, and this machine's clock may be ahead. */
const BACKDATE_S = 10;

const { string } = schema;
const credentialsFile = fields({
  type: string(),
  token_uri: string(),
  client_email: string(),
  private_key_id: string(),
  private_key: string(),
  client_id: string(),
  client_secret: string(),
  refresh_token: string(),
});
type Credentials = schema.Infer<typeof credentialsFile>;

/** Logs in with the first of: `credentials_file`, GOOGLE_APPLICATION_CREDENTIALS, the file of gcloud, and the instance's service account. */
export async function logInToGoogle(search: Search): Promise<string> {
  const { args, env, readText } = search;
  const named = args['credentials_file'] || env['GOOGLE_APPLICATION_CREDENTIALS'];
  if (named) return logInWithFile(named, await readText(named), search);
  const folder = env['APPDATA'] ?? join(env['HOME'] ?? '/', '.config');
  const ofGcloud = join(folder, 'gcloud', 'application_default_credentials.json');
  const text = await readText(ofGcloud).catch(() => undefined);
  if (text !== undefined) return logInWithFile(ofGcloud, text, search);
  return requestAuthorization(metadataRequest(search, 'instance', 'service-accounts', 'default', 'token'));
}

async function logInWithFile(path: string, text: string, { nowMs, signal }: Search): Promise<string> {
  const credentials = parseJson(credentialsFile, text, path);
  const { type, client_id, client_secret, refresh_token } = credentials;
  const url = parseEndpoint(credentials.token_uri || TOKEN_URL, `token_uri in ${path}`);
  if (type === 'authorized_user') {
    return requestAuthorization(formRequest(url, { grant_type: 'refresh_token', client_id, client_secret, refresh_token }, signal));
  }
  if (type !== 'service_account') {
    throw new Error(`${path} has the type ${JSON.stringify(type)}: only service_account and authorized_user are supported`);
  }
  const assertion = await during(`cannot use the private key in ${path}`, signAssertion(credentials, nowMs));
  return requestAuthorization(formRequest(url, { grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer', assertion }, signal));
}

/** Signs the JWT with which a service account asks for an access token (RFC 7523). */
async function signAssertion({ private_key_id, private_key, client_email, token_uri }: Credentials, nowMs: number): Promise<string> {
  const issuedS = Math.floor(nowMs / 1000) - BACKDATE_S;
  const header = { alg: 'RS256', typ: 'JWT', kid: private_key_id };
  const claims = { iss: client_email, scope: SCOPE, aud: token_uri || TOKEN_URL, iat: issuedS, exp: issuedS + ASSERTION_TTL_S };
  const signed = [header, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const signature = await promisify(sign)('sha256', Buffer.from(signed), private_key);
  return `${signed}.${signature.toString('base64url')}`;
}
