import { hash, verify, X509Certificate } from 'node:crypto';
import { buildRoot, generatePrivateKey } from '@lictor/pki/internal';
import { describe, expect, it } from 'vitest';
import { search } from '../../testing/search.ts';
import { type Answer, type Received, serve } from '../../testing/server.ts';

const BY_TAG = { subscription_id: 's1', tag_name: 'role', tag_value: 'server' };
const ARM = { ARM_TENANT_ID: 'arm', ARM_CLIENT_ID: 'c2', ARM_CLIENT_SECRET: 'two' };
const AZURE = { AZURE_TENANT_ID: 'azure', AZURE_CLIENT_ID: 'c3' };

function interfaceOf(role: string | undefined, ...addresses: (string | undefined)[]): object {
  return {
    tags: role && { role },
    properties: { ipConfigurations: addresses.map((privateIPAddress) => ({ properties: { privateIPAddress } })) },
  };
}

/** A token lists what it was asked for with. */
function azure({ url, headers, body }: Received): Answer {
  if (url.pathname === '/msi/token') return [200, { access_token: `${String(headers['x-identity-header'])},${url.search}` }];
  if (url.pathname.endsWith('/oauth2/v2.0/token')) {
    const form = new URLSearchParams(String(body));
    return [200, { access_token: ['client_assertion', 'client_id', 'scope'].map((name) => form.get(name)).join() }];
  }
  if (url.pathname.endsWith('/oauth2/token')) {
    const form = new URLSearchParams(headers['metadata'] === 'true' ? url.search : String(body));
    if (form.get('client_secret') === 'wrong') return [401, { error: 'invalid_client', error_description: String(body) }];
    const parts = [
      url.pathname.split('/')[1],
      form.get('client_id'),
      form.get('client_secret') ?? form.get('password'),
      form.get('resource'),
    ];
    return [200, { access_token: parts.join(), expires_in: '3599' }];
  }
  if (url.pathname === '/second') return [200, { value: [interfaceOf('server', '10.0.0.4')], nextLink: null }];
  const value = [interfaceOf('server', '10.0.0.1', undefined, '10.0.0.2'), interfaceOf('web', '10.0.0.3'), interfaceOf(undefined)];
  return [200, url.pathname.includes('/s1/') ? { value, nextLink: `${url.origin}/second` } : { value: [] }];
}

describe('provider=azure', () => {
  it.each([
    [BY_TAG, 'providers/Microsoft.Network', ['10.0.0.1', '10.0.0.2', '10.0.0.4']],
    [
      { resource_group: 'g', vm_scale_set: 'v' },
      'resourceGroups/g/providers/Microsoft.Compute/virtualMachineScaleSets/v',
      ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.4'],
    ],
  ])('finds the interfaces of %j on all pages', async (args, path, expected) => {
    const { url, received } = await serve(azure);
    expect(await search(url, 'azure', args, { env: { ARM_SUBSCRIPTION_ID: 's1' } })).toEqual(expected);
    expect(received[1]?.url.href).toBe(`${url}/subscriptions/s1/${path}/networkInterfaces?api-version=2015-06-15`);
  });

  it.each([
    [{ tenant_id: 'entry', client_id: 'c1', secret_access_key: 'a+b=' }, ARM, 'entry,c1,a+b=,https://management.azure.com/'],
    [{}, { ...ARM, ...AZURE, AZURE_CLIENT_SECRET: 'three' }, 'arm,c2,two,https://management.azure.com/'],
    [{}, { ...AZURE, AZURE_CLIENT_SECRET: 'three' }, 'azure,c3,three,https://management.azure.com/'],
    [{}, { ...AZURE, AZURE_USERNAME: 'ada', AZURE_PASSWORD: 'four' }, 'azure,c3,four,https://management.azure.com/'],
    [{}, { ...AZURE, AZURE_ENVIRONMENT: 'AzureChinaCloud' }, 'metadata,c3,,https://management.chinacloudapi.cn/'],
    [{}, { ...AZURE, AZURE_FEDERATED_TOKEN_FILE: '/token' }, 'federated,c3,https://management.azure.com/.default'],
  ])('logs in with %j and %j', async (args, env, token) => {
    const { url, received } = await serve(azure);
    await search(url, 'azure', { ...BY_TAG, ...args }, { env, files: { '/token': 'federated\n' } });
    expect(received.at(-1)?.headers.authorization).toBe(`Bearer ${token}`);
  });

  it('logs in with a certificate', async () => {
    const { url, received } = await serve(azure);
    const key = await generatePrivateKey('rsa', 2048);
    const pem = buildRoot({ key, serial: 1, commonName: 'a', clusterId: 'c', notBeforeMs: 0, notAfterMs: 1000 });
    const env = { ...AZURE, AZURE_CLIENT_CERTIFICATE_PATH: '/a.pem' };
    await search(url, 'azure', BY_TAG, { env, files: { '/a.pem': key.pem.reveal() + pem } });
    const [header = '', claims = '', signature = ''] = received.at(-1)?.headers.authorization?.split(/[ .,]/).slice(1) ?? [];
    const { raw, publicKey } = new X509Certificate(pem);
    expect(verify('sha256', Buffer.from(`${header}.${claims}`), publicKey, Buffer.from(signature, 'base64url'))).toBe(true);
    expect([header, claims].map((part): unknown => JSON.parse(Buffer.from(part, 'base64url').toString()))).toMatchObject([
      { x5t: hash('sha1', raw, 'base64url') },
      { iss: 'c3', sub: 'c3', aud: `${url}/azure/oauth2/v2.0/token` },
    ]);
  });

  it('logs in with the identity of App Service, and names the half of a service principal that it ignores', async () => {
    const { url, received } = await serve(azure);
    const warnings: string[] = [];
    const env = { IDENTITY_ENDPOINT: `${url}/msi/token`, IDENTITY_HEADER: 'h' };
    await search(url, 'azure', { ...BY_TAG, client_id: 'c1' }, { env, warn: (reason) => void warnings.push(reason) });
    expect(received.at(-1)?.headers.authorization).toMatch(/^Bearer h,\?api-version=2019-08-01&resource=/);
    expect(warnings).toEqual(['client_id: a service principal needs tenant_id, client_id, secret_access_key']);
  });

  it.each([
    [{ vm_scale_set: 'v' }, {}, /^unclear configuration/],
    [{ subscription_id: undefined }, {}, /^set subscription_id/],
    [{ subscription_id: 'empty' }, {}, /^no interfaces$/],
    [{ secret_access_key: 'wrong' }, ARM, /^cannot log in: .* 401: invalid_client$/],
    [{}, { AZURE_CERTIFICATE_PATH: '/a.pfx' }, /AZURE_CERTIFICATE_PATH is not supported/],
    [{}, { AZURE_ENVIRONMENT: 'Mars' }, /unknown cloud "Mars"/],
  ])('explains the failure with %j and %j', async (args, env, message) => {
    await expect(search((await serve(azure)).url, 'azure', { ...BY_TAG, ...args }, { env })).rejects.toThrow(message);
  });

  it('does not carry its token to another host', async () => {
    const other = await serve(azure);
    const { url } = await serve(() => [200, { access_token: 'canary', nextLink: `${other.url}/second` }]);
    await expect(search(url, 'azure', BY_TAG)).rejects.toThrow('the link to its next page does not lead to');
    expect(other.received).toEqual([]);
  });
});
