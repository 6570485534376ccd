import { schema } from '@lictor/protocol/internal';
import { decodeSettings } from '../settings.ts';
import { type MethodConfig, refuse } from '../verifier.ts';

const { boolean, duration, list, object, oneOf, optional, record, string } = schema;

const jwtFields = {
  JWKSURL: string(),
  JWKSCACert: string(),
  JWTValidationPubKeys: list(string(), 256),
  BoundIssuer: string(),
  ExpirationLeeway: duration(),
  NotBeforeLeeway: duration(),
  ClockSkewLeeway: duration(),
};
const oidcFields = {
  OIDCClientID: string(),
  OIDCClientSecret: string(),
  OIDCClientAssertion: optional(
    object({ Audience: list(string()), PrivateKey: object({ PemKey: string() }), KeyAlgorithm: oneOf('', 'RS256') }),
  ),
  OIDCClientUsePKCE: optional(boolean()),
  OIDCScopes: list(string()),
  OIDCACRValues: list(string()),
  AllowedRedirectURIs: list(string()),
  VerboseOIDCLogging: boolean(),
};
const settings = object({
  JWTSupportedAlgs: list(string()),
  BoundAudiences: list(string()),
  ClaimMappings: record(string()),
  ListClaimMappings: record(string()),
  OIDCDiscoveryURL: string(),
  OIDCDiscoveryCACert: string(),
  ...jwtFields,
  ...oidcFields,
});

/** The settings of the types `jwt` and `oidc`. */
export type JwtSettings = schema.Immutable<schema.Infer<typeof settings>>;

/** Settings of the other type may be present while they are empty, because Consul's Go client sends them so. */
export function decodeJwtSettings(type: 'jwt' | 'oidc', config: MethodConfig): JwtSettings {
  const decoded = decodeSettings(settings, config);
  const foreign = type === 'jwt' ? oidcFields : jwtFields;
  for (const [name, value] of Object.entries(decoded)) {
    const isSet = Array.isArray(value) ? value.length > 0 : Boolean(value);
    if (isSet && name in foreign) refuse(`'${name}' must not be set for type "${type}"`);
  }
  return decoded;
}
