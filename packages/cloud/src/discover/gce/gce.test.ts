import { generateKeyPairSync, verify } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { search } from '../../testing/search.ts';
import { type Answer, type Received, serve } from '../../testing/server.ts';

const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
const ARGS = { project_name: 'shop', tag_value: 'server' };
const instance = (networkIP: string, ...items: string[]) => ({
  tags: { items },
  labels: { first: items[0] },
  networkInterfaces: [{ networkIP }, { networkIP: '10.9.9.9' }],
});
const PAGES: Readonly<Record<string, object>> = {
  'zones:': { items: [{ name: 'a' }], nextPageToken: '2' },
  'zones:2': { items: [{ name: 'b' }, { name: 'empty' }] },
  'zones/a/instances:': { items: [instance('10.0.0.1', 'web', 'server'), instance('10.0.0.2', 'web'), {}], nextPageToken: '2' },
  'zones/a/instances:2': { items: [instance('10.0.0.3', 'server'), { tags: { items: ['server'] } }] },
  'zones/b/instances:': { items: [instance('10.0.1.1', 'server')] },
  'zones/empty/instances:': {},
};
const FOUND = ['10.0.0.1', '10.0.0.3', '10.0.1.1'];

function google({ url, headers, body }: Received): Answer {
  if (url.pathname.startsWith('/computeMetadata/v1/')) {
    if (headers['metadata-flavor'] !== 'Google') return [403, ''];
    return [200, url.pathname.endsWith('/project/project-id') ? 'shop' : { access_token: 'of-instance' }];
  }
  if (url.pathname === '/subject') return [200, { value: headers['x-name'], expires: 1 }];
  if (url.pathname === '/impersonate') return [200, { accessToken: `for-${headers.authorization?.slice('Bearer '.length)}` }];
  if (url.pathname === '/token') {
    const form = new URLSearchParams(String(body));
    if (form.get('refresh_token') === 'canary') return [200, { access_token: 'of-user' }];
    if (form.get('subject_token') === 'federated' && form.get('audience') === 'pool') return [200, { access_token: 'of-pool' }];
    const [header, claims = '', signature = ''] = form.get('assertion')?.split('.') ?? [];
    const isSigned = verify('sha256', Buffer.from(`${header}.${claims}`), publicKey, Buffer.from(signature, 'base64url'));
    if (!isSigned) return [400, { error: 'invalid_grant', error_description: String(body) }];
    expect(JSON.parse(Buffer.from(claims, 'base64url').toString())).toMatchObject({ iss: 'join@shop', aud: url.href });
    return [200, { access_token: 'of-account' }];
  }
  const page = PAGES[`${url.pathname.replace('/compute/v1/projects/shop/', '')}:${url.searchParams.get('pageToken') ?? ''}`];
  return page === undefined ? [403, { error: { message: `Required permission for ${headers.authorization}` } }] : [200, page];
}

function filesFor(url: string): Record<string, string> {
  const account = { type: 'service_account', client_email: 'join@shop', token_uri: `${url}/token` };
  const user = { type: 'authorized_user', token_uri: `${url}/token` };
  const external = { type: 'external_account', audience: 'pool', token_url: `${url}/token` };
  const impersonation = { service_account_impersonation_url: `${url}/impersonate` };
  const byUrl = { url: `${url}/subject`, headers: { 'x-name': 'federated' }, format: { type: 'json', subject_token_field_name: 'value' } };
  return {
    '/subject': 'federated\n',
    '/by-file': JSON.stringify({ ...external, credential_source: { file: '/subject' } }),
    '/by-url': JSON.stringify({ ...external, ...impersonation, credential_source: byUrl }),
    '/impersonated': JSON.stringify({
      type: 'impersonated_service_account',
      ...impersonation,
      source_credentials: { ...user, refresh_token: 'canary' },
    }),
    '/other': JSON.stringify({ type: 'gdch_service_account' }),
    '/account': JSON.stringify({ ...account, private_key: privateKey.export({ type: 'pkcs8', format: 'pem' }) }),
    '/home/gcloud/.config/gcloud/application_default_credentials.json': JSON.stringify({ ...user, refresh_token: 'canary' }),
    '/revoked': JSON.stringify({ ...user, refresh_token: 'old' }),
    '/bad-key': JSON.stringify({ ...account, private_key: 'canary' }),
    '/external': JSON.stringify({ ...user, type: 'external_account' }),
    '/cut': '{"private_key": "canary',
  };
}

describe('provider=gce', () => {
  it.each([
    [{ credentials_file: '/account' }, { GOOGLE_APPLICATION_CREDENTIALS: '/cut' }, 'of-account'],
    [{}, { GOOGLE_APPLICATION_CREDENTIALS: '/account', HOME: '/home/gcloud' }, 'of-account'],
    [{}, { HOME: '/home/gcloud' }, 'of-user'],
    [{ project_name: '' }, {}, 'of-instance'],
    [{ credentials_file: '/by-file' }, {}, 'of-pool'],
    [{ credentials_file: '/by-url' }, {}, 'for-of-pool'],
    [{ credentials_file: '/impersonated' }, {}, 'for-of-user'],
  ])('finds tagged instances on all pages of all zones, with %j and %j', async (args, env, token) => {
    const { url, received } = await serve(google);
    expect(await search(url, 'gce', { ...ARGS, ...args }, { env, files: filesFor(url) })).toEqual(FOUND);
    expect(received.at(-1)?.headers.authorization).toBe(`Bearer ${token}`);
  });

  it.each([
    ['', ['10.0.0.1', '10.0.0.2']],
    ['server', ['10.0.0.1']],
  ])('finds the instances with a label and the tag %j', async (tag_value, found) => {
    const { url } = await serve(google);
    expect(await search(url, 'gce', { ...ARGS, tag_value, label_key: 'first', label_value: 'web' })).toEqual(found);
  });

  it('lets Google filter the zones', async () => {
    const { url, received } = await serve(google);
    await search(url, 'gce', { ...ARGS, zone_pattern: 'us-(west|east).+' });
    expect(received[1]?.url.searchParams.get('filter')).toBe('name eq us-(west|east).+');
  });

  it.each([
    [{ project_name: 'other' }, /^compute.zones.list: .* 403: Required permission for Bearer <hidden>$/],
    [{ credentials_file: '/revoked' }, /^cannot log in: .* 400: invalid_grant$/],
    [{ credentials_file: '/bad-key' }, /cannot use the private key in \/bad-key/],
    [{ credentials_file: '/external' }, /credential_source in \/external: only a file or a URL/],
    [{ credentials_file: '/other' }, /has the type "gdch_service_account"/],
    [{ label_key: 'role' }, /^set both label_key and label_value/],
    [{ tag_value: '' }, /^set tag_value, or label_key/],
    [{ credentials_file: '/cut' }, /\/cut is not JSON$/],
    [{ credentials_file: '/missing' }, /no such file: \/missing$/],
  ])('explains the failure with %j', async (args, message) => {
    const { url } = await serve(google);
    await expect(search(url, 'gce', { ...ARGS, ...args }, { files: filesFor(url) })).rejects.toThrow(message);
  });
});
