import { aclAuthMethod, aclBindingRule, aclPolicy, aclRole, decode, Secret } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { DEFAULT_ACL_CONFIG } from '../../../acl/config.ts';
import { startKubernetes } from '../../../auth-methods/testing/kubernetes.ts';
import { JwtSigner } from '../../../auth-methods/testing/openid.ts';
import { createTestServer } from '../../../testing/server.ts';
import { requireAuthMethods } from './auth-method.ts';

const ROOT = { token: new Secret('7d3a1c52-0b6e-4f0a-9c1d-2e5f8a7b6c4d') };
const signer = new JwtSigner();
const METHOD = { Name: 'ci', Type: 'jwt', Config: { JWTValidationPubKeys: [signer.pem], ClaimMappings: { sub: 'name' } } };
const RULE = { AuthMethod: 'ci', BindType: 'service', BindName: '${value.name}' };
const as = ({ SecretID }: { readonly SecretID: string }) => ({ token: new Secret(SecretID) });

async function setUp(method: object = {}) {
  const server = await createTestServer({ acl: { ...DEFAULT_ACL_CONFIG, defaultPolicy: 'deny', initialManagementToken: ROOT.token } });
  onTestFinished(() => server.stop());
  const { port, clock } = server;
  const setMethod = async (body: object) =>
    (await port.call('ACL.AuthMethodSet', decode(aclAuthMethod, { ...METHOD, ...body }), ROOT)).value;
  await setMethod(method);
  const sign = (sub: string): string => signer.sign({ sub, iat: clock.now() / 1000 });
  return {
    port,
    sign,
    setMethod,
    setRule: async (body: object = {}) => (await port.call('ACL.BindingRuleSet', decode(aclBindingRule, { ...RULE, ...body }), ROOT)).value,
    login: async (sub = 'Web', Meta = {}) => (await port.call('ACL.Login', { AuthMethod: 'ci', BearerToken: sign(sub), Meta }, {})).value,
  };
}

describe('a login', () => {
  it('gets the grants of all matching rules', async () => {
    const { port, setRule, login } = await setUp({ MaxTokenTTL: '5m' });
    await port.call('ACL.PolicySet', decode(aclPolicy, { Name: 'web' }), ROOT);
    await port.call('ACL.RoleSet', decode(aclRole, { Name: 'web' }), ROOT);
    for (const BindType of ['service', 'node', 'role', 'policy']) await setRule({ BindType, Selector: 'value.name == Web' });
    await setRule({ BindType: 'templated-policy', BindName: 'builtin/node', BindVars: { Name: 'n-${value.name}' } });
    await setRule({ BindName: 'other', Selector: 'value.name == other' });
    const token = await login('Web', { pod: 'a' });
    expect(token).toMatchObject({
      Description: 'token created via login: {"pod":"a"}',
      AuthMethod: 'ci',
      Local: true,
      ServiceIdentities: [{ ServiceName: 'web' }],
      NodeIdentities: [{ NodeName: 'web', Datacenter: 'dc1' }],
      Roles: [{ Name: 'web' }],
      Policies: [{ Name: 'web' }],
      TemplatedPolicies: [{ TemplateVariables: { name: 'n-web' } }],
    });
    expect(Date.parse(token.ExpirationTime) - Date.parse(token.CreateTime)).toBe(300_000);
  });

  it('finds the rules for its account of Kubernetes, and evaluates all that name no single account', async () => {
    const { port, setMethod, setRule } = await setUp();
    const { config, tokenOf } = await startKubernetes();
    await setMethod({ Name: 'Pods', Type: 'kubernetes', Config: config });
    const selectors = {
      own: 'serviceaccount.namespace == "shop" and serviceaccount.uid == "u-1"',
      either: 'serviceaccount.name == "web" or serviceaccount.uid == "u-2"',
      negated: 'not serviceaccount.uid == "u-2"',
      elsewhere: 'serviceaccount.namespace == "bank" and serviceaccount.uid == "u-1"',
      other: 'serviceaccount.uid == "u-2"',
    };
    for (const [BindName, Selector] of Object.entries(selectors)) await setRule({ AuthMethod: 'Pods', BindName, Selector });
    const BearerToken = tokenOf('system:serviceaccount:shop:web');
    const { value } = await port.call('ACL.Login', { AuthMethod: 'pods', BearerToken, Meta: {} }, {});
    expect(value.ServiceIdentities.map(({ ServiceName }) => ServiceName).sort()).toEqual(['either', 'negated', 'own']);
  });

  it.each(['\n', '\r\n', ' '])('ignores %j around the bearer token', async (space) => {
    const { port, setRule, sign } = await setUp();
    await setRule();
    const { value } = await port.call('ACL.Login', { AuthMethod: 'ci', BearerToken: `${space}${sign('web')}${space}`, Meta: {} }, {});
    expect(value.ServiceIdentities).toMatchObject([{ ServiceName: 'web' }]);
  });

  it('is refused without a grant, and with too much metadata', async () => {
    const { setRule, login } = await setUp();
    await setRule({ BindType: 'role' });
    await expect(login()).rejects.toMatchObject({ code: 'permission-denied' });
    await expect(login('web', { a: 'x'.repeat(5000) })).rejects.toMatchObject({ code: 'too-large' });
  });

  it.each(['x" {} acl = "write', '${"admin"}', '\u212Aafka'])(
    'makes no rule or expression of the claim %s (CVE-2021-41803)',
    async (sub) => {
      const { setRule, login } = await setUp();
      await setRule();
      await expect(login(sub)).rejects.toThrow('invalid bind name');
    },
  );

  it('ends with a logout, or with its method', async () => {
    const { port, setRule, login } = await setUp({ TokenLocality: 'global' });
    await setRule();
    const [first, second] = await Promise.all([login(), login()]);
    await expect(port.call('ACL.Logout', {}, ROOT)).rejects.toThrow("token wasn't created via login");
    await port.call('ACL.Logout', {}, as(first));
    await expect(port.call('ACL.TokenSelf', {}, as(first))).rejects.toThrow('ACL not found');
    expect((await port.call('ACL.TokenSelf', {}, as(second))).value.Local).toBe(false);
    await port.call('ACL.AuthMethodDelete', { name: 'ci' }, ROOT);
    await expect(port.call('ACL.TokenSelf', {}, as(second))).rejects.toThrow('ACL not found');
    expect((await port.call('ACL.BindingRuleList', { authMethod: '' }, ROOT)).value).toEqual([]);
    await expect(login()).rejects.toThrow('ACL not found: auth method "ci" not found');
  });
});

describe('auth methods and binding rules', () => {
  it('show secrets only with acl:write, and never store the placeholder', async () => {
    const { port, setMethod, setRule, login } = await setUp();
    const { config } = await startKubernetes();
    await setMethod({ Name: 'pods', Type: 'kubernetes', Config: config });
    await setRule({ BindType: 'policy', BindName: 'builtin/global-read-only' });
    const { value: shown } = await port.call('ACL.AuthMethodRead', { name: 'pods' }, as(await login()));
    expect(shown?.Config).toEqual({ ...config, ServiceAccountJWT: '<hidden>' });
    await setMethod({ ...shown });
    expect((await port.call('ACL.AuthMethodRead', { name: 'pods' }, ROOT)).value?.Config).toEqual(config);
    await expect(setMethod({ ...shown, Name: 'copy' })).rejects.toThrow('no stored secret');
  });

  it('are validated', async () => {
    const { setMethod, setRule } = await setUp();
    await expect(setMethod({ Type: 'oidc' })).rejects.toThrow('immutable');
    await expect(setMethod({ Name: 'b', Type: 'other' })).rejects.toThrow('Invalid Auth Method: Type should be one of');
    await expect(setMethod({ MaxTokenTTL: '1s' })).rejects.toThrow('cannot be less than 1m0s');
    await expect(setRule({ Selector: 'other == 1' })).rejects.toThrow('Selector is invalid');
    await expect(setRule({ BindName: '${value.other}' })).rejects.toThrow('unknown variable');
    await expect(setRule({ BindType: 'other' })).rejects.toThrow('unknown BindType');
    await expect(setRule({ ...(await setRule()), AuthMethod: 'b' })).rejects.toThrow('immutable');
  });

  it('need token replication in a secondary datacenter', () => {
    expect(() => requireAuthMethods(DEFAULT_ACL_CONFIG, { datacenter: 'dc2' })).toThrow('Token replication is required');
  });
});
