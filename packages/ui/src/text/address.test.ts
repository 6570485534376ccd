import { describe, expect, it } from 'vitest';
import { translateAddress } from './address.ts';
import { segmentsOf } from './path.ts';

const ID = '0b9f3c1e-52d7-4a60-9c11-7f0e6d2a8b34';

function translate(address: string, localDatacenter = 'dc1'): string {
  const { segments, parameters } = translateAddress(segmentsOf(address), localDatacenter);
  return segments.map(encodeURIComponent).join('/') + (parameters ? `?${new URLSearchParams(parameters)}` : '');
}

const TRANSLATED = Object.entries({
  settings: 'dc1/settings',
  'setting/': 'dc1/settings',
  unavailable: 'dc1/overview',
  _default: '',
  '~default/dc2/services': 'dc2/services',
  '_default/~default/dc1/kv/a/b/edit': 'dc1/kv/a/b/edit',
  '_default/settings': 'dc1/settings',
  ':billing/dc1/services/api/instances': 'dc1/peers/billing/api',
  '_default/~default/:billing/dc1/services/api/instances/n1/api-1/health-checks': 'dc1/peers/billing/api',
  ':billing/dc1/nodes/n1/health-checks': 'dc1/peers/billing',
  ':billing/dc1/services': 'dc1/services',
  'dc1/overview/server-status': 'dc1/servers',
  'dc1/overview/catalog-health': 'dc1/overview',
  'dc1/overview/license': 'dc1/overview',
  'dc1/services/web/services': 'dc1/services/web/instances',
  'dc1/services/web/upstreams': 'dc1/services/web/instances',
  'dc1/services/web/tags': 'dc1/services/web/instances',
  'dc1/services/web/n1/web-1': 'dc1/services/web/instances/n1/web-1',
  'dc1/services/web/intentions/create': 'dc1/intentions/create/web',
  'dc1/services/web/intentions/default:default:web:default:default:api': 'dc1/intentions/edit/api/web',
  [`dc1/services/web/intentions/${ID}`]: `dc1/intentions/id/${ID}`,
  'dc1/nodes/n1/round-trip-time': 'dc1/nodes/n1',
  'dc1/nodes/n1/lock-sessions': 'dc1/sessions?filter=n1',
  'dc1/intentions/default:default:web:default:default:api': 'dc1/intentions/edit/api/web',
  'dc1/intentions/:default:*::default:api': 'dc1/intentions/edit/api/*',
  'dc1/intentions/default:default:a%253Ab:default:default:c%2Fd': 'dc1/intentions/edit/c%2Fd/a%3Ab',
  'dc1/intentions/peer:billing:default:web:default:default:api': 'dc1/intentions/edit/api/web/billing',
  'dc1/intentions/default:web:default:api': 'dc1/intentions/edit/api/web',
  [`dc1/intentions/${ID}`]: `dc1/intentions/id/${ID}`,
  'dc1/kv/create': 'dc1/kv/?create=key',
  'dc1/kv/config/create': 'dc1/kv/config/?create=key',
  'dc1/kv/create/create': 'dc1/kv/create/?create=key',
  'dc1/acls/auth-methods/sso/auth-method': 'dc1/acls/auth-methods?filter=sso&bindings.filter=sso',
  'dc1/acls/auth-methods/sso/binding-rules': 'dc1/acls/auth-methods?filter=sso&bindings.filter=sso',
  'dc1/acls/auth-methods/sso/nspace-rules': 'dc1/acls/auth-methods?filter=sso&bindings.filter=sso',
  'dc1/routing-config/api': 'dc1/services/api/routing',
});

describe("an address of Consul's UI", () => {
  it.each(TRANSLATED)('%s leads to %s', (address, expected) => {
    expect(translate(address)).toBe(expected);
    const [result = ''] = expected.split('?');
    expect(translate(result)).toBe(result);
  });

  it('does not lead from another namespace or partition to an object of the default one', () => {
    for (const address of ['~team/dc1/services/web', '_eu/dc1/services/web']) expect(translate(address)).toBe(address);
  });

  it('yields to a datacenter of the same name', () => {
    expect([translate('settings', 'settings'), translate('settings/nodes')]).toEqual(['settings', 'settings/nodes']);
    expect(translate('_default/nodes', '_default')).toBe('_default/nodes');
  });
});

it.each(
  [
    ['', 'overview', 'services', 'services/', 'services/create', 'services/web', 'services/web/instances/n1/web-1'],
    ['instances', 'topology', 'intentions', 'routing', 'routing/shift', 'tap'].map((tab) => `services/web/${tab}`),
    ['health-checks', 'upstreams', 'exposed-paths', 'addresses', 'metadata'].map((tab) => `services/web/instances/n1/web%2F1/${tab}`),
    ['health-checks', 'service-instances', 'metadata'].map((tab) => `nodes/n1/${tab}`),
    ['nodes', 'nodes/n1', 'checks', 'sessions', 'topology', 'gateways', 'ca', 'servers', 'members', 'events'],
    ['kv', 'kv/', 'kv/a', 'kv/a/b/', 'kv/a/edit', 'kv/create/', 'kv/a/create/', 'kv/create/edit', 'kv/a%2F..%2Fcreate/edit'],
    ['intentions', 'intentions/observe', 'intentions/create', 'intentions/create/api', 'intentions/edit/api/web/billing'],
    ['config', 'config/service-defaults/web', 'peers', 'peers/billing', 'peers/billing/api', 'peers/billing/addresses'],
    ['acls', 'acls/auth-methods', 'acls/tokens/create', `acls/policies/${ID}`, `acls/roles/${ID}`],
  ].flat(),
)('the address dc1/%s needs no translation', (route) => {
  expect(translate(`dc1/${route}`)).toBe(`dc1/${route}`);
});
