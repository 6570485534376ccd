import { createServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { createCertificateChain } from '@lictor/test-kit';
import { JWT_EXAMPLES, type JwtExample, keySetOf, tokenOf } from '@lictor/traffic/internal/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../support/process.ts';
import { ask } from './support/apps.ts';
import { HTTP_EVERYWHERE, PROXIES, TestMesh } from './support/mesh.ts';

const PLAIN: JwtExample = { name: 'plain', isValid: true };
const ANCHORS = ['root', 'issuingCa', 'leaf'] as const;

describe.each(PROXIES)('a JWT provider in %s proxies', (kind) => {
  let mesh: TestMesh;
  let port: number;

  const statusOf = async (example: JwtExample, issuer: string): Promise<number> =>
    (await ask(port, '/', { headers: { authorization: `Bearer ${tokenOf(example, issuer)}` } })).status;

  beforeAll(async () => {
    mesh = await TestMesh.startWith(kind, '-hcl=default_intention_policy = "deny"');
    const chain = createCertificateChain('IP:127.0.0.1');
    const plainPort = await mesh.listen(
      createServer(({ url = '' }, response) => response.end(keySetOf(JWT_EXAMPLES[Number(url.slice(1))]!))),
    );
    const tlsPort = await mesh.listen(createHttpsServer(chain.server, (_request, response) => response.end(keySetOf(PLAIN))));
    const overTls = (InlineString: string): object => ({
      Remote: { URI: `https://127.0.0.1:${tlsPort}/`, JWKSCluster: { TLSCertificates: { TrustedCA: { InlineString } } } },
    });
    const providers = [
      ...JWT_EXAMPLES.map(({ audiences }, at) =>
        provider(`example-${at}`, { Remote: { URI: `http://127.0.0.1:${plainPort}/${at}` } }, audiences),
      ),
      ...ANCHORS.map((anchor) => provider(anchor, overTls(chain[anchor]))),
      provider('other-ca', overTls(createCertificateChain().root)),
    ];
    const JWT = { Providers: providers.map(({ Name }) => ({ Name })) };
    await mesh.write(HTTP_EVERYWHERE, ...providers, {
      Kind: 'service-intentions',
      Name: 'api',
      JWT,
      Sources: [{ Name: 'web', Action: 'allow' }],
    });
    await mesh.service('api');
    port = (await mesh.caller('api')).api;
    await until(async () => (await statusOf(PLAIN, 'root')) === 200, 'the providers apply');
  });
  afterAll(() => mesh.stop());

  it.each(JWT_EXAMPLES)('decides on $name', async (example) => {
    const isValid = kind === 'Envoy' && example.unlikeEnvoy !== undefined ? !example.isValid : example.isValid;
    expect(await statusOf(example, `example-${JWT_EXAMPLES.indexOf(example)}`)).toBe(isValid ? 200 : 403);
  });

  it('takes each certificate of TrustedCA as a trust anchor, and no other', async () => {
    expect(await Promise.all([...ANCHORS, 'other-ca'].map((issuer) => statusOf(PLAIN, issuer)))).toEqual([200, 200, 200, 403]);
  });
});

function provider(Name: string, JSONWebKeySet: object, Audiences: readonly string[] = ['api']) {
  return { Kind: 'jwt-provider', Name, Issuer: Name, Audiences, JSONWebKeySet };
}
