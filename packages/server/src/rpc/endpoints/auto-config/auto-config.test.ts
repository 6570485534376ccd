import { FakeClock } from '@lictor/base/testing';
import { createCsr, generatePrivateKey, parseCertificate, parseSpiffeId } from '@lictor/pki/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { JwtSigner, OpenIdProvider } from '../../../auth-methods/testing/openid.ts';
import type { ServerConfig } from '../../../config.ts';
import { aclCaller, TEST_ACL_CONFIG } from '../../../testing/acl.ts';
import { createTestServer } from '../../../testing/server.ts';

const signer = new JwtSigner();
const key = await generatePrivateKey();
const NOW_SECONDS = new FakeClock().now() / 1000;
const CLAIMS = { iss: 'issuer', aud: 'cluster', sub: 'web-1', groups: ['agents'], exp: NOW_SECONDS + 60 };
const JWT_CONFIG = {
  JWTValidationPubKeys: [signer.pem],
  BoundIssuer: 'issuer',
  BoundAudiences: ['cluster'],
  ClaimMappings: { sub: 'node' },
  ListClaimMappings: { groups: 'groups' },
};
const ASSERTIONS = ['value.node == "${node}"', '"agents" in list.groups'];

const csrFor = (path: string): string => createCsr({ id: parseSpiffeId(`spiffe://unknown/${path}`), key });

async function start(jwtConfig: object = {}, claimAssertions = ASSERTIONS, config: Partial<ServerConfig> = {}) {
  const autoConfigAuthorization = { jwtConfig: { ...JWT_CONFIG, ...jwtConfig }, claimAssertions };
  const server = await createTestServer(
    { acl: TEST_ACL_CONFIG, autoConfigAuthorization, ...config },
    { clientSettings: () => ({ Settings: { 'acl.enabled': true }, Secrets: { encrypt: 'gossip key' } }) },
  );
  onTestFinished(() => server.stop());
  const ask = async (request: object = {}) => {
    const complete = { node: 'web-1', datacenter: 'dc1', jwt: signer.sign(CLAIMS), ...request };
    return (await server.port.call('AutoConfig.InitialConfiguration', complete)).value;
  };
  const tokenOf = async () => {
    const secret = String((await ask()).Secrets['acl.tokens.agent']);
    const found = (await aclCaller(server).listTokens()).find(({ SecretID }) => SecretID === secret);
    return found ?? expect.unreachable();
  };
  return { server, ask, tokenOf };
}

describe('a client with a valid intro token', () => {
  it("gets settings, secrets, its agent's certificate and a local token with only its node's identity", async () => {
    const { ask, tokenOf } = await start();
    const { Settings, Secrets, Certificate } = await ask({ csr: csrFor('agent/client/dc/dc1/id/web-1') });
    expect([Settings, Secrets['encrypt']]).toEqual([{ 'acl.enabled': true }, 'gossip key']);
    expect(parseCertificate(Certificate?.IssuedCert.CertPEM ?? '').uris).toEqual([
      `spiffe://${Certificate?.ConnectCARoots.TrustDomain}/agent/client/dc/dc1/id/web-1`,
    ]);
    expect(await tokenOf()).toMatchObject({
      Description: 'Auto Config Token for Node "web-1"',
      Local: true,
      NodeIdentities: [{ NodeName: 'web-1', Datacenter: 'dc1' }],
      Policies: [],
      Roles: [],
      ServiceIdentities: [],
    });
  });

  it('gets the same token again, but never one that an operator has widened or deleted', async () => {
    const { server, tokenOf } = await start();
    const first = await tokenOf();
    expect(await tokenOf()).toEqual(first);
    const { AccessorID, NodeIdentities } = first;
    await aclCaller(server).updateToken({ AccessorID, NodeIdentities, Local: true, Policies: [{ Name: 'global-management' }] });
    const second = await tokenOf();
    expect([second.SecretID === first.SecretID, second.Policies]).toEqual([false, []]);
    await aclCaller(server).call('ACL.TokenDelete', { id: second.AccessorID });
    expect((await tokenOf()).SecretID).not.toBe(second.SecretID);
  });

  it('may have a host name, which the API would refuse as an identity, and can write only that node', async () => {
    const { server, ask } = await start();
    const node = 'IP-10-0-0-1.ec2.internal';
    const { Secrets } = await ask({
      node,
      jwt: signer.sign({ ...CLAIMS, sub: node.toLowerCase() }),
      csr: csrFor(`agent/client/dc/dc1/id/${node}`),
    });
    const { call } = aclCaller(server, String(Secrets['acl.tokens.agent']));
    await expect(call('AutoConfig.Settings', { node })).resolves.toEqual({ 'acl.enabled': true });
    await expect(call('AutoConfig.Settings', { node: 'web-1' })).rejects.toThrow('Permission denied');
  });

  it('gets no token while ACLs are disabled', async () => {
    const { ask } = await start({}, ASSERTIONS, { acl: null });
    expect((await ask()).Secrets).toEqual({ encrypt: 'gossip key' });
  });

  it.each(['discovery', 'JWKS'])('is verified with the keys that the issuer publishes by %s', async (way) => {
    const { url, caPem, signer: issuer } = await OpenIdProvider.start(new FakeClock());
    const keys = way === 'JWKS' ? { JWKSURL: `${url}/keys`, JWKSCACert: caPem } : { OIDCDiscoveryURL: url, OIDCDiscoveryCACert: caPem };
    const { ask } = await start({ JWTValidationPubKeys: [], BoundIssuer: url, ...keys });
    await expect(ask({ jwt: issuer.sign({ ...CLAIMS, iss: url }) })).resolves.toHaveProperty('Secrets');
    await expect(ask({ jwt: signer.sign({ ...CLAIMS, iss: url }) })).rejects.toThrow('Failed JWT authorization');
  });
});

describe('a request gets nothing and writes nothing', () => {
  const BAD_NAME = 'Invalid request field: node';

  it.each([
    ["with another node's JWT", { node: 'web-2' }, 'Failed JWT claim assertion'],
    ['when one assertion of several fails', { jwt: signer.sign({ ...CLAIMS, groups: [] }) }, 'Failed JWT claim assertion'],
    ['without the claim', { jwt: signer.sign({ ...CLAIMS, sub: undefined }) }, 'Failed JWT claim assertion'],
    ['with an expired JWT', { jwt: signer.sign({ ...CLAIMS, exp: NOW_SECONDS - 120 }) }, 'token is expired'],
    ['with a JWT for another audience', { jwt: signer.sign({ ...CLAIMS, aud: 'other' }) }, 'aud claim does not match'],
    ['with a JWT of another key', { jwt: new JwtSigner().sign(CLAIMS) }, 'Failed JWT authorization'],
    ['with an oversized JWT', { jwt: 'x'.repeat(65_537) }, 'the JWT is longer than'],
    ['for another datacenter', { datacenter: 'dc2' }, 'mismatched datacenter'],
    ["for another node's certificate", { csr: csrFor('agent/client/dc/dc1/id/web-2') }, 'is not for the node web-1'],
    ["for a service's certificate", { csr: csrFor('ns/default/dc/dc1/svc/web-1') }, 'must be an agent ID'],
    ['with a name that ends the string (CVE-2021-41803)', { node: 'x" or value.node != "x' }, BAD_NAME],
    ['with a name that escapes a quote', { node: 'web\\x2d1' }, BAD_NAME],
    ['with a name that is a pattern', { node: '.*' }, BAD_NAME],
    ['with a name that is a variable', { node: '${node}' }, BAD_NAME],
    ['without a name', { node: '' }, BAD_NAME],
  ])('%s', async (_what, request, message) => {
    const { server, ask } = await start();
    const before = server.store.appliedIndex;
    await expect(ask(request)).rejects.toThrow(message);
    expect(server.store.appliedIndex).toBe(before);
  });

  it('from a server without authorization', async () => {
    const { ask } = await start({}, [], { autoConfigAuthorization: null });
    await expect(ask()).rejects.toThrow('Auto Config is disabled');
  });
});

describe('a server does not start', () => {
  it.each([
    ['with an unusable key', { JWTValidationPubKeys: ['no'] }, [], 'auto_config.authorization.static has invalid configuration'],
    ['with an unknown variable', {}, ['value.node == "${name}"'], /claim_assertion .* is invalid/],
    ['with an unknown selector', {}, ['node == "${node}"'], /claim_assertion .* is invalid/],
  ])('%s', async (_what, jwtConfig, assertions, message) => {
    await expect(start(jwtConfig, assertions)).rejects.toThrow(message);
  });
});
