import { type CloudRequest, parseEndpoint } from '../../http.ts';
import { formRequest, requestAuthorization } from '../oauth.ts';
import type { Search } from '../search.ts';
import { urlBelow } from '../url.ts';
import type { AzureCloud } from './clouds.ts';

/**
 * Logs in with the first of: the secret of the entry or of the `ARM_` variables, the secret or the password of the `AZURE_` variables, and the
 * machine's managed identity.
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
  for (const [tenant, client_id, client_secret] of principals) {
    if (tenant && client_id && client_secret) return grant(tenant, { grant_type: 'client_credentials', client_id, client_secret });
  }
  if (env['AZURE_CERTIFICATE_PATH']) throw new Error('AZURE_CERTIFICATE_PATH is not supported: use a secret or a managed identity');
  const [tenant, client_id, username, password] = [
    env['AZURE_TENANT_ID'],
    env['AZURE_CLIENT_ID'],
    env['AZURE_USERNAME'],
    env['AZURE_PASSWORD'],
  ];
  if (tenant && client_id && username && password) return grant(tenant, { grant_type: 'password', client_id, username, password });
  return requestAuthorization(managedIdentityRequest(search, cloud));
}

function managedIdentityRequest({ env, signal }: Search, { manager }: AzureCloud): CloudRequest {
  const service = parseEndpoint(env['AZURE_POD_IDENTITY_AUTHORITY_HOST'] || 'http://169.254.169.254', 'AZURE_POD_IDENTITY_AUTHORITY_HOST');
  const query = { 'api-version': '2018-02-01', resource: manager, client_id: env['AZURE_CLIENT_ID'] };
  return {
    url: urlBelow(service, ['metadata', 'identity', 'oauth2', 'token'], query),
    headers: { metadata: 'true' },
    isDirect: true,
    signal,
  };
}
