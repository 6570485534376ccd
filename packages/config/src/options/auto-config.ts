import { ignoredBecause, option, secretItems } from './types.ts';

const STATIC = 'auto_config.authorization.static';

export const autoConfigOptions = [
  option('auto_config.enabled', 'bool', 'Get the gossip key, certificate, ACL settings and token of this client from the servers.', {
    default: false,
  }),
  option('auto_config.intro_token', 'string', 'Present this JWT to the servers. `CONSUL_INTRO_TOKEN` takes precedence.', {
    isSecret: true,
  }),
  option('auto_config.intro_token_file', 'string', 'Read the JWT from this file before each request.'),
  option('auto_config.server_addresses', 'strings', 'Contact these servers. Use the `retry_join` format with the RPC port.', secretItems),
  option('auto_config.dns_sans', 'strings', 'Add these DNS names to the certificate, besides localhost.'),
  option('auto_config.ip_sans', 'strings', 'Add these IP addresses to the certificate, besides the loopback addresses.'),
  option('auto_config.authorization.enabled', 'bool', 'Let this server configure clients that present a valid JWT.', { default: false }),
  option(
    `${STATIC}.claim_assertions`,
    'strings',
    'Require these filter expressions to hold. `${node}` is the name that the client asks for.',
  ),
  option(`${STATIC}.claim_mappings`, 'stringMap', 'Expose these claims to assertions as `value.NAME`.'),
  option(`${STATIC}.list_claim_mappings`, 'stringMap', 'Expose these claims to assertions as `list.NAME`.'),
  option(`${STATIC}.jwt_validation_pub_keys`, 'strings', 'Verify JWTs with these public keys (PEM).'),
  option(`${STATIC}.jwks_url`, 'string', 'Verify JWTs with the key set at this URL.'),
  option(`${STATIC}.jwks_ca_cert`, 'string', 'Trust this CA (PEM) for `jwks_url`, instead of the system CAs.'),
  option(`${STATIC}.oidc_discovery_url`, 'string', 'Verify JWTs with the keys of the OpenID provider at this URL.'),
  option(`${STATIC}.oidc_discovery_ca_cert`, 'string', 'Trust this CA (PEM) for `oidc_discovery_url`, instead of the system CAs.'),
  option(`${STATIC}.jwt_supported_algs`, 'strings', 'Accept these signature algorithms, as `JWTSupportedAlgs` of an auth method does.'),
  option(`${STATIC}.bound_issuer`, 'string', 'Require this value in the claim `iss`.'),
  option(`${STATIC}.bound_audiences`, 'strings', 'Require one of these values in the claim `aud`.'),
  // The leeways are texts, because options of the type `duration` cannot be negative.
  option(`${STATIC}.expiration_leeway`, 'string', 'Accept a JWT without `exp` for this duration: 150s unless set, none if negative.'),
  option(
    `${STATIC}.not_before_leeway`,
    'string',
    'Accept a JWT without `nbf` and `iat` for this duration before `exp`: 150s unless set, none if negative.',
  ),
  option(`${STATIC}.clock_skew_leeway`, 'string', 'Allow this much clock skew: 60s unless set, none if negative.'),
  option(`${STATIC}.allow_reuse`, 'bool', 'Let a JWT be used more than once.', {
    ...ignoredBecause('a JWT can be used until it expires, as in Consul'),
    default: false,
  }),
] as const;
