import { InputError, Secret } from '@lictor/protocol/internal';
import type { ServerSettings } from '../built-config.ts';
import type { RuntimeConfig } from '../runtime-config.ts';
import type { RawReader } from '../source/index.ts';
import type { AddressExpander } from './expand.ts';
import { readJoinAddresses } from './join-addresses.ts';
import { invalidOption, isAddress } from './rules.ts';

const ENABLED = 'auto_config.enabled';
const AUTHORIZATION = 'auto_config.authorization.enabled';
const STATIC = 'auto_config.authorization.static';

/** A condition that must hold, and the message when it does not. */
type Rule = readonly [holds: boolean, message: string];

/** Whether the servers issue this agent's certificate. */
export function hasIssuedCertificate(raw: RawReader): boolean {
  return raw.boolean('auto_encrypt.tls') || raw.boolean(ENABLED);
}

/** Whether this agent takes part in auto_config, as a client or as a server. */
export function usesAutoConfig(raw: RawReader): boolean {
  return raw.boolean(ENABLED) || raw.boolean(AUTHORIZATION);
}

/** `introToken` is the value of `CONSUL_INTRO_TOKEN`. `auto_encrypt.tls` takes precedence, because releases started with both. */
export function buildAutoConfig(raw: RawReader, expander: AddressExpander, introToken = ''): Pick<RuntimeConfig, 'autoConfig'> {
  if (!raw.boolean(ENABLED) || raw.boolean('auto_encrypt.tls')) return {};
  return {
    autoConfig: {
      introToken: new Secret(introToken || raw.string('auto_config.intro_token')),
      introTokenFile: raw.string('auto_config.intro_token_file'),
      serverAddresses: readJoinAddresses('auto_config.server_addresses', raw, expander),
      dnsSans: raw.strings('auto_config.dns_sans'),
      ipSans: raw.strings('auto_config.ip_sans').filter(isAddress),
    },
  };
}

export function buildAutoConfigAuthorization(raw: RawReader): Pick<ServerSettings, 'autoConfigAuthorization'> {
  if (!raw.boolean(AUTHORIZATION)) return {};
  const jwtConfig = {
    JWTValidationPubKeys: raw.strings(`${STATIC}.jwt_validation_pub_keys`),
    JWKSURL: raw.string(`${STATIC}.jwks_url`),
    JWKSCACert: raw.string(`${STATIC}.jwks_ca_cert`),
    OIDCDiscoveryURL: raw.string(`${STATIC}.oidc_discovery_url`),
    OIDCDiscoveryCACert: raw.string(`${STATIC}.oidc_discovery_ca_cert`),
    JWTSupportedAlgs: raw.strings(`${STATIC}.jwt_supported_algs`),
    BoundIssuer: raw.string(`${STATIC}.bound_issuer`),
    BoundAudiences: raw.strings(`${STATIC}.bound_audiences`),
    ClaimMappings: raw.stringMap(`${STATIC}.claim_mappings`),
    ListClaimMappings: raw.stringMap(`${STATIC}.list_claim_mappings`),
    ExpirationLeeway: raw.string(`${STATIC}.expiration_leeway`) || '0s',
    NotBeforeLeeway: raw.string(`${STATIC}.not_before_leeway`) || '0s',
    ClockSkewLeeway: raw.string(`${STATIC}.clock_skew_leeway`) || '0s',
  };
  return { autoConfigAuthorization: { jwtConfig, claimAssertions: raw.strings(`${STATIC}.claim_assertions`) } };
}

/** Checks the settings of auto_config, with Consul's texts where it has them. @throws InputError @returns the warnings */
export function validateAutoConfig(config: RuntimeConfig, raw: RawReader): readonly string[] {
  const { problem } = raw.map('auto_config');
  if (problem instanceof InputError && (config.autoConfig !== undefined || raw.boolean(AUTHORIZATION))) throw problem;
  return [...validateAuthorization(config, raw), ...validateClient(config, raw)];
}

function validateClient({ autoConfig, server, internalRpcTls }: RuntimeConfig, raw: RawReader): readonly string[] {
  if (autoConfig === undefined) return raw.boolean(ENABLED) ? [`${ENABLED} is ignored, because auto_encrypt.tls is set`] : [];
  const { introToken, introTokenFile, serverAddresses } = autoConfig;
  requireAll(ENABLED, [
    [!server, 'cannot be set to true for server agents'],
    [internalRpcTls.verifyOutgoing, 'cannot be set without configuring TLS for server communications'],
    [
      !introToken.isEmpty || introTokenFile !== '',
      'requires auto_config.intro_token, auto_config.intro_token_file or the CONSUL_INTRO_TOKEN environment variable',
    ],
    [serverAddresses.length > 0, 'is set without providing a list of addresses'],
  ]);
  const written = raw.string('auto_config.intro_token');
  return [
    ...broken([
      [written === '' || written === introToken.reveal(), 'auto_config.intro_token is not used, because CONSUL_INTRO_TOKEN is set'],
      [introToken.isEmpty || introTokenFile === '', 'auto_config.intro_token_file is not read, because an intro token is set'],
      [
        internalRpcTls.verifyServerHostname,
        'auto_config without verify_server_hostname: any host with a certificate of the CA can get the JWT',
      ],
    ]),
    ...raw
      .strings('auto_config.ip_sans')
      .filter((ip) => !isAddress(ip))
      .map((ip) => `Cannot parse ip ${JSON.stringify(ip)} from auto_config.ip_sans`),
  ];
}

/** The server checks keys, URLs and assertions when it starts, with the code of its auth methods. */
function validateAuthorization(config: RuntimeConfig, raw: RawReader): readonly string[] {
  if (!raw.boolean(AUTHORIZATION)) return [];
  const { server, internalRpcTls, aclEnabled, aclOptions, datacenter, primaryDatacenter } = config;
  const keySources = [
    raw.strings(`${STATIC}.jwt_validation_pub_keys`),
    raw.string(`${STATIC}.jwks_url`),
    raw.string(`${STATIC}.oidc_discovery_url`),
  ];
  requireAll(AUTHORIZATION, [
    [server, 'cannot be set to true for client agents'],
    [internalRpcTls.certFile !== '', 'cannot be set without providing a TLS certificate for the server'],
    [
      !aclEnabled || datacenter === primaryDatacenter || aclOptions.replicatesTokens,
      'requires acl.enable_token_replication in a secondary datacenter with ACLs',
    ],
    [
      keySources.filter(({ length }) => length > 0).length === 1,
      'requires exactly one of jwt_validation_pub_keys, jwks_url and oidc_discovery_url',
    ],
  ]);
  const isNodeBound = raw.strings(`${STATIC}.claim_assertions`).some((assertion) => /\$\{\s*node\s*\}/.test(assertion));
  return isNodeBound ? [] : [`${STATIC}.claim_assertions does not mention \${node}: every valid JWT gets the token of any node`];
}

function broken(rules: readonly Rule[]): readonly string[] {
  return rules.filter(([holds]) => !holds).map(([, message]) => message);
}

function requireAll(key: string, rules: readonly Rule[]): void {
  const [message] = broken(rules);
  if (message !== undefined) throw invalidOption(key, message);
}
