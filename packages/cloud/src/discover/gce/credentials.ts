import { join } from 'node:path';
import { schema } from '@lictor/protocol/internal';
import { type CloudRequest, parseEndpoint } from '../../http.ts';
import { fields, parseJson, requestJson, requestText } from '../json.ts';
import { formRequest, requestAuthorization, signAssertion } from '../oauth.ts';
import { during, type Search, urlBelow } from '../search.ts';

const SCOPE = 'https://www.googleapis.com/auth/compute.readonly';
const TOKEN_URL = 'https://oauth2.googleapis.com/token';
const EXCHANGE_URL = 'https://sts.googleapis.com/v1/token';
const IMPERSONATION_SCOPE = 'https://www.googleapis.com/auth/cloud-platform';

const { list, record, string } = schema;
const loginFields = fields({
  type: string(),
  token_uri: string(),
  client_email: string(),
  private_key_id: string(),
  private_key: string(),
  client_id: string(),
  client_secret: string(),
  refresh_token: string(),
  token_url: string(),
  audience: string(),
  subject_token_type: string(),
  workforce_pool_user_project: string(),
  credential_source: fields({
    file: string(),
    url: string(),
    headers: record(string()),
    environment_id: string(),
    format: fields({ type: string(), subject_token_field_name: string() }),
  }),
});
const credentialsFile = fields({
  ...loginFields.fields,
  source_credentials: loginFields,
  service_account_impersonation_url: string(),
  delegates: list(string()),
});
type Login = schema.Infer<typeof loginFields>;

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

/** Makes a request to the metadata service of this instance. */
export function metadataRequest({ env, signal }: Search, ...path: readonly string[]): CloudRequest {
  const service = parseEndpoint(`http://${env['GCE_METADATA_HOST'] || 'metadata.google.internal'}`, 'GCE_METADATA_HOST');
  return { url: urlBelow(service, ['computeMetadata', 'v1', ...path]), headers: { 'metadata-flavor': 'Google' }, isDirect: true, signal };
}

async function logInWithFile(path: string, text: string, search: Search): Promise<string> {
  const file = parseJson(credentialsFile, text, path);
  const login = file.type === 'impersonated_service_account' ? file.source_credentials : file;
  const impersonation = file.service_account_impersonation_url;
  const authorization = await logInWith(login, impersonation === '' ? SCOPE : IMPERSONATION_SCOPE, path, search);
  if (impersonation === '') return authorization;
  const { accessToken } = await requestJson(fields({ accessToken: string() }), {
    url: parseEndpoint(impersonation, `service_account_impersonation_url in ${path}`),
    headers: { authorization, 'content-type': 'application/json' },
    body: JSON.stringify({ scope: [SCOPE], delegates: file.delegates }),
    signal: search.signal,
  });
  return `Bearer ${accessToken}`;
}

async function logInWith(login: Login, scope: string, path: string, search: Search): Promise<string> {
  const { type, client_id, client_secret, refresh_token, audience, subject_token_type, workforce_pool_user_project: userProject } = login;
  const address = type === 'external_account' ? login.token_url || EXCHANGE_URL : login.token_uri || TOKEN_URL;
  const grant = (form: Readonly<Record<string, string>>): Promise<string> =>
    requestAuthorization(formRequest(parseEndpoint(address, `address for tokens in ${path}`), form, search.signal));
  switch (type) {
    case 'authorized_user':
      return grant({ grant_type: 'refresh_token', client_id, client_secret, refresh_token });
    case 'service_account': {
      const signing = signAssertion(
        { kid: login.private_key_id },
        { iss: login.client_email, scope, aud: address },
        login.private_key,
        search.nowMs,
      );
      const assertion = await during(`cannot use the private key in ${path}`, signing);
      return grant({ grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer', assertion });
    }
    case 'external_account':
      return grant({
        grant_type: 'urn:ietf:params:oauth:grant-type:token-exchange',
        requested_token_type: 'urn:ietf:params:oauth:token-type:access_token',
        subject_token: await during(`credential_source in ${path}`, readSubjectToken(login.credential_source, search)),
        subject_token_type,
        audience,
        scope,
        ...(userProject !== '' && { options: JSON.stringify({ userProject }) }),
      });
    default:
      throw new Error(`${path} has the type ${JSON.stringify(type)}, which is not supported`);
  }
}

/** Reads the token of another identity provider, which Google exchanges for its own (RFC 8693). */
async function readSubjectToken(source: Login['credential_source'], { readText, signal }: Search): Promise<string> {
  const { file, url, headers, format } = source;
  if (source.environment_id !== '' || file + url === '') throw new Error('only a file or a URL with a token is supported');
  const text = await (file === '' ? requestText({ url: parseEndpoint(url, 'url'), headers, isDirect: true, signal }) : readText(file));
  if (format.type !== 'json') return text.trim();
  const token = parseJson(record(schema.unknown()), text, 'the token')[format.subject_token_field_name];
  if (typeof token !== 'string') throw new Error(`the field ${format.subject_token_field_name} is missing`);
  return token;
}
