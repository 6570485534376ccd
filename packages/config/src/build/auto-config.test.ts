import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { loadConfig, NOTHING_REQUESTED } from '../load.ts';
import { loadTexts, testEnvironment } from '../testing/environment.ts';

const load = (...texts: string[]) => loadTexts(Object.fromEntries(texts.map((text, at) => [`/${at}.hcl`, text])), { isDevMode: false });
const CLIENT = 'data_dir = "/d" tls { defaults { ca_file = "ca" verify_outgoing = true verify_server_hostname = true } }';
const SERVER = 'server = true data_dir = "/d" tls { defaults { ca_file = "ca" cert_file = "c" key_file = "k" verify_outgoing = true } }';
const ENABLED = 'auto_config { enabled = true intro_token = "canary" server_addresses = ["a:8301", "provider=aws tag_key=k tag_value=v"] }';
const authorizing = (settings: string): string => `auto_config { authorization { enabled = true static { ${settings} } } }`;
const inSecondFile = (text: string): Error => expect.objectContaining({ file: '/1.hcl', line: 1, message: expect.stringContaining(text) });

describe('auto_config of a client', () => {
  it('is merged from several files, and never prints its token', () => {
    const config = load(CLIENT, ENABLED, 'auto_config { dns_sans = ["a.example"] ip_sans = ["192.0.2.1", "no"] }');
    expect(config.autoConfig).toMatchObject({
      serverAddresses: ['a:8301', 'provider=aws tag_key=k tag_value=v'],
      dnsSans: ['a.example'],
      ipSans: ['192.0.2.1'],
    });
    expect(config.warnings).toEqual(['Cannot parse ip "no" from auto_config.ip_sans']);
    expect(inspect(config, { depth: null })).not.toContain('canary');
  });

  it('prefers the token of the environment', () => {
    const request = { ...NOTHING_REQUESTED, hclFragments: [CLIENT, ENABLED] };
    const { autoConfig, warnings } = loadConfig(request, { ...testEnvironment(), introToken: 'other' });
    expect([autoConfig?.introToken.reveal(), warnings]).toEqual(['other', [expect.stringContaining('CONSUL_INTRO_TOKEN is set')]]);
  });

  it('stands in for a certificate where callers are verified', () => {
    expect(load(CLIENT, ENABLED, 'tls { defaults { verify_incoming = true } }').internalRpcTls.verifyIncoming).toBe(true);
  });

  it('gives way to auto_encrypt, with which releases started', () => {
    const { autoConfig, warnings } = load(CLIENT, ENABLED, 'auto_encrypt { tls = true }');
    expect([autoConfig, warnings]).toEqual([undefined, ['auto_config.enabled is ignored, because auto_encrypt.tls is set']]);
  });

  it.each([
    [SERVER, ENABLED, 'cannot be set to true for server agents'],
    ['data_dir = "/d"', ENABLED, 'cannot be set without configuring TLS'],
    [CLIENT, 'auto_config { enabled = true server_addresses = ["a"] }', 'requires auto_config.intro_token'],
    [CLIENT, 'auto_config { enabled = true intro_token_file = "f" }', 'is set without providing a list of addresses'],
  ])('is refused when it cannot work: %#', (base, block, message) => {
    expect(() => load(base, block)).toThrow(inSecondFile(`auto_config.enabled ${message}`));
  });
});

describe('auto_config of a server', () => {
  const JWKS = 'jwks_url = "https://issuer.example/keys"';

  it('has the settings of an auth method, and enables the CA', () => {
    const settings = `${JWKS} clock_skew_leeway = "-1s" claim_mappings { sub = "node" } claim_assertions = ["value.node == \\"\${node}\\""]`;
    const { serverSettings, warnings } = load(SERVER, 'connect { enabled = false }', authorizing(settings));
    expect(serverSettings).toMatchObject({
      connectEnabled: true,
      autoConfigAuthorization: {
        jwtConfig: { JWKSURL: 'https://issuer.example/keys', ClockSkewLeeway: '-1s', ClaimMappings: { sub: 'node' } },
        claimAssertions: ['value.node == "${node}"'],
      },
    });
    expect(warnings).not.toContainEqual(expect.stringContaining('auto_config'));
  });

  it('warns when nothing binds a JWT to its node, and of allow_reuse', () => {
    const { warnings } = load(SERVER, authorizing(`${JWKS} allow_reuse = true`));
    expect(warnings).toContainEqual(expect.stringContaining('every valid JWT gets the token of any node'));
    expect(warnings).toContainEqual(expect.stringContaining('a JWT can be used until it expires'));
  });

  it.each([
    [CLIENT, JWKS, 'cannot be set to true for client agents'],
    ['server = true data_dir = "/d"', JWKS, 'without providing a TLS certificate'],
    [`${SERVER} primary_datacenter = "dc0" acl { enabled = true }`, JWKS, 'requires acl.enable_token_replication'],
    [SERVER, '', 'requires exactly one of'],
  ])('is refused when it cannot work: %#', (base, settings, message) => {
    expect(() => load(base, authorizing(settings))).toThrow(message);
  });

  it('stops for a misspelt key in any file, which is only a warning while the feature is off', () => {
    const misspelt = 'auto_config { authorization { static { claim_assertion = ["a == b"] } } }';
    expect(() => load(SERVER, misspelt, authorizing(JWKS))).toThrow(inSecondFile('invalid config key'));
    expect(load(SERVER, misspelt).warnings).toContainEqual(expect.stringMatching(/^\/1\.hcl:1.*invalid config key .*claim_assertion/));
  });
});
