import { describe, expect, it, onTestFinished } from 'vitest';
import { ask } from './support/apps.ts';
import { HTTP_EVERYWHERE, PROXIES, TestMesh } from './support/mesh.ts';

const deny = (HTTP: object) => ({ Action: 'deny', HTTP });

describe.each(PROXIES)('with an explicit KEEP_UNCHANGED, the %s proxy', (kind) => {
  it('lets %2F through where no reading of the path is denied (Envoy CVE-2021-29492)', async () => {
    const mesh = await TestMesh.startWith(kind);
    onTestFinished(() => mesh.stop());
    const denials = [deny({ PathExact: '/metrics' }), deny({ PathPrefix: '/a/admin' }), deny({ PathRegex: '/users/[^/]+/keys' })];
    await mesh.write(
      HTTP_EVERYWHERE,
      { Kind: 'mesh', HTTP: { Incoming: { RequestNormalization: { PathWithEscapedSlashesAction: 'KEEP_UNCHANGED' } } } },
      {
        Kind: 'service-intentions',
        Name: 'api',
        Sources: [{ Name: 'web', Permissions: [...denials, { Action: 'allow', HTTP: { PathPrefix: '/' } }] }],
      },
    );
    await mesh.service('api');
    const { api } = await mesh.caller('api');
    await expect.poll(async () => (await ask(api)).status).toBe(200);
    for (const target of ['/projects/group%2Frepo', '/to/https%3a%2f%2fexample.com', '/users/a%2Fb/name', '/a%2Bb'])
      expect(await ask(api, target), target).toMatchObject({ status: 200, target });
    const evasions = ['/%2Fmetrics', '/x%2F..%2Fmetrics', '/x%2f%2e%2e/metrics', '/x%2F..;%2Fmetrics', '/metrics;a%2Fb', '/a%2Fadmin'];
    for (const target of [...evasions, '/a%2F%2Fadmin', '/a;x%2Fadmin', '/a%5Cadmin', '/users%2Fa%2Fkeys', '/users/a%2Fb/keys'])
      expect((await ask(api, target)).status, target).toBeOneOf([400, 403]);
  });
});
