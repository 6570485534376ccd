import { createPrivateKey, hash, X509Certificate } from 'node:crypto';
import { type CloudRequest, parseEndpoint } from '../../http.ts';
import { formRequest, requestAuthorization, signAssertion } from '../oauth.ts';
import { during, type Environment, type Search, urlBelow } from '../search.ts';

export interface AzureCloud {
  readonly authority: string;
  /** The address of the Resource Manager, which is also the resource for which tokens are issued. */
  readonly manager: string;
}

const CLOUDS: ReadonlyMap<string, AzureCloud> = new Map([
  ['AZUREPUBLICCLOUD', { authority: 'https://login.microsoftonline.com/', manager: 'https://management.azure.com/' }],
  ['AZUREUSGOVERNMENTCLOUD', { authority: 'https://login.microsoftonline.us/', manager: 'https://management.usgovcloudapi.net/' }],
  ['AZURECHINACLOUD', { authority: 'https://login.chinacloudapi.cn/', manager: 'https://management.chinacloudapi.cn/' }],
]);

const PRINCIPAL_KEYS = ['tenant_id', 'client_id', 'secret_access_key'];
const JWT_ASSERTION = 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer';

/** @throws Error for an unknown AZURE_ENVIRONMENT */
export function azureCloudOf(env: Environment): AzureCloud {
  const name = env['AZURE_ENVIRONMENT'] || 'AzurePublicCloud';
  const cloud = CLOUDS.get(name.toUpperCase());
  if (cloud === undefined) throw new Error(`AZURE_ENVIRONMENT names the unknown cloud ${JSON.stringify(name)}`);
  return { ...cloud, authority: env['AZURE_AUTHORITY_HOST'] || cloud.authority };
}

/**
 * Logs in with the first of: the secret of the entry or of the `ARM_` variables, the secret, certificate, password or federated token of the
 * `AZURE_` variables, and the machine's managed identity.
 */
export async function logInToAzure(search: Search, cloud: AzureCloud): Promise<string> {
  const { args, env, signal } = search;
  const grant = (tenant: string, form: Readonly<Record<string, string>>): Promise<string> => {
    const url = urlBelow(parseEndpoint(cloud.authority, 'AZURE_AUTHORITY_HOST'), [tenant, 'oauth2', 'token']);
    return requestAuthorization(formRequest(url, { ...form, resource: cloud.manager }, signal));
  };
  const principals = [
    [
      args['tenant_id'] ?? env['ARM_TENANT_ID'],
      args['client_id'] ?? env['ARM_CLIENT_ID'],
      args['secret_access_key'] ?? env['ARM_CLIENT_SECRET'],
    ],
    [env['AZURE_TENANT_ID'], env['AZURE_CLIENT_ID'], env['AZURE_CLIENT_SECRET']],
  ];
  const given = PRINCIPAL_KEYS.filter((key) => args[key]);
  if (given.length > 0 && !principals[0]?.every(Boolean))
    search.warn(`${given.join(' and ')}: a service principal needs ${PRINCIPAL_KEYS.join(', ')}`);
  for (const [tenant, client_id, client_secret] of principals) {
    if (tenant && client_id && client_secret) return grant(tenant, { grant_type: 'client_credentials', client_id, client_secret });
  }
  const [tenant, client_id, username, password] = [
    env['AZURE_TENANT_ID'],
    env['AZURE_CLIENT_ID'],
    env['AZURE_USERNAME'],
    env['AZURE_PASSWORD'],
  ];
  const [certificateFile, tokenFile] = [env['AZURE_CLIENT_CERTIFICATE_PATH'], env['AZURE_FEDERATED_TOKEN_FILE']];
  if (env['AZURE_CERTIFICATE_PATH'] && !certificateFile) {
    throw new Error('AZURE_CERTIFICATE_PATH is not supported: name a PEM file in AZURE_CLIENT_CERTIFICATE_PATH');
  }
  if (tenant && client_id) {
    const url = urlBelow(parseEndpoint(cloud.authority, 'AZURE_AUTHORITY_HOST'), [tenant, 'oauth2', 'v2.0', 'token']);
    const grantFor = (client_assertion: string): Promise<string> => {
      const form = { grant_type: 'client_credentials', client_id, client_assertion, client_assertion_type: JWT_ASSERTION };
      return requestAuthorization(formRequest(url, { ...form, scope: `${cloud.manager}.default` }, signal));
    };
    if (certificateFile) {
      const signing = signWithCertificate(certificateFile, { aud: url.href, iss: client_id, sub: client_id }, search);
      return grantFor(await during(`${certificateFile} must have a certificate and its RSA key as PEM`, signing));
    }
    if (username && password) return grant(tenant, { grant_type: 'password', client_id, username, password });
    if (tokenFile) return grantFor((await search.readText(tokenFile)).trim());
  } else if (certificateFile || tokenFile) {
    search.warn('a certificate or a federated token needs AZURE_TENANT_ID and AZURE_CLIENT_ID');
  }
  return requestAuthorization(managedIdentityRequest(search, cloud));
}

async function signWithCertificate(path: string, claims: object, { env, readText, nowMs }: Search): Promise<string> {
  const pem = await readText(path);
  const key = createPrivateKey({ key: pem, passphrase: env['AZURE_CLIENT_CERTIFICATE_PASSWORD'] ?? '' });
  const x5t = hash('sha1', new X509Certificate(pem).raw, 'base64url');
  return signAssertion({ x5t }, { ...claims, jti: `${x5t}-${nowMs}` }, key, nowMs);
}

/** App Service, Functions and Container Apps have an address of their own, and virtual machines the metadata service. */
function managedIdentityRequest({ env, signal }: Search, { manager }: AzureCloud): CloudRequest {
  const [endpoint, header] = [env['IDENTITY_ENDPOINT'], env['IDENTITY_HEADER']];
  const query = { resource: manager, client_id: env['AZURE_CLIENT_ID'] };
  if (endpoint && header) {
    const url = urlBelow(parseEndpoint(endpoint, 'IDENTITY_ENDPOINT'), [], { 'api-version': '2019-08-01', ...query });
    return { url, headers: { 'x-identity-header': header }, isDirect: true, signal };
  }
  const service = parseEndpoint(env['AZURE_POD_IDENTITY_AUTHORITY_HOST'] || 'http://169.254.169.254', 'AZURE_POD_IDENTITY_AUTHORITY_HOST');
  const url = urlBelow(service, ['metadata', 'identity', 'oauth2', 'token'], { 'api-version': '2018-02-01', ...query });
  return { url, headers: { metadata: 'true' }, isDirect: true, signal };
}
