import { rejected, type schema } from '@lictor/protocol/internal';
import { countSet, requireName, validateMeta } from '../../field-rules.ts';
import { boolean, commonFields, integer, kept, list, nanoseconds, object, pointer, string, toggle } from '../../fields.ts';
import { quote, rejectedAt, rejectProblems, validateAt } from '../../problems.ts';
import { defineKind } from '../kind.ts';

const remote = object({
  URI: string(),
  RequestTimeoutMs: integer(),
  CacheDuration: nanoseconds(),
  FetchAsynchronously: boolean(),
  RetryPolicy: pointer(
    object({ NumRetries: integer(), RetryPolicyBackOff: pointer(object({ BaseInterval: nanoseconds(), MaxInterval: nanoseconds() })) }),
  ),
  JWKSCluster: pointer(
    object({
      DiscoveryType: string(),
      TLSCertificates: toggle(
        object({
          CaCertificateProviderInstance: toggle(object({ InstanceName: string(), CertificateName: string() })),
          TrustedCA: toggle(object({ Filename: string(), EnvironmentVariable: string(), InlineString: string(), InlineBytes: string() })),
        }),
      ),
      ConnectTimeout: nanoseconds(),
    }),
  ),
});

export const jwtProviderSchema = object({
  ...commonFields,
  JSONWebKeySet: pointer(object({ Local: toggle(object({ JWKS: string(), Filename: string() })), Remote: toggle(remote) })),
  Issuer: string(),
  Audiences: list(string()),
  Locations: list(
    object({
      Header: toggle(object({ Name: string(), ValuePrefix: string(), Forward: boolean() })),
      QueryParam: toggle(object({ Name: string() })),
      Cookie: toggle(object({ Name: string() })),
    }),
  ),
  Forwarding: toggle(object({ HeaderName: string(), PadForwardPayloadHeader: kept(boolean()) })),
  ClockSkewSeconds: integer(),
  CacheConfig: pointer(object({ Size: integer() })),
});
export type JwtProvider = schema.Infer<typeof jwtProviderSchema>;
type KeySet = NonNullable<JwtProvider['JSONWebKeySet']>;
type Remote = NonNullable<KeySet['Remote']>;

const DEFAULT_CLOCK_SKEW_SECONDS = 30;
const DISCOVERY_TYPES = ['STATIC', 'STRICT_DNS', 'LOGICAL_DNS', 'EDS', 'ORIGINAL_DST'];
const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

export const jwtProvider = defineKind({
  kind: 'jwt-provider',
  schema: jwtProviderSchema,
  normalise: (entry) => {
    if (entry.ClockSkewSeconds === 0) entry.ClockSkewSeconds = DEFAULT_CLOCK_SKEW_SECONDS;
  },
  validate: (entry) => {
    requireName(entry.Name);
    validateMeta(entry.Meta);
    if (entry.JSONWebKeySet === undefined) throw rejectedAt(['JSONWebKeySet'], 'JSONWebKeySet is required');
    validateAt(['JSONWebKeySet'], entry.JSONWebKeySet, validateKeySet);
    rejectProblems(entry.Locations.flatMap(findLocationProblem).map((message) => ({ path: ['Locations'], message })));
    if (entry.Forwarding !== undefined && entry.Forwarding.HeaderName === '')
      throw rejectedAt(['Forwarding', 'HeaderName'], 'Header name required for forwarding config');
  },
});

function validateKeySet(keys: KeySet): void {
  if ((keys.Local === undefined) === (keys.Remote === undefined))
    throw rejected('must specify exactly one of Local or Remote JSON Web key set');
  if (keys.Remote !== undefined) validateRemote(keys.Remote);
  if (keys.Local === undefined) return;
  if ((keys.Local.JWKS === '') === (keys.Local.Filename === ''))
    throw rejected('must specify exactly one of String or filename for local keyset');
  if (!BASE64.test(keys.Local.JWKS)) throw rejected('JWKS must be valid base64 encoded string');
}

function validateRemote(keys: Remote): void {
  if (keys.URI === '') throw rejected('Remote JWKS URI is required');
  if (!URL.canParse(keys.URI))
    throw rejected(`Remote JWKS URI is invalid: parse ${quote(keys.URI)}: invalid URI for request, uri: ${keys.URI}`);
  const backOff = keys.RetryPolicy?.RetryPolicyBackOff;
  if (backOff !== undefined && backOff.MaxInterval !== 0 && backOff.BaseInterval > backOff.MaxInterval) {
    throw rejected("retry policy backoff's MaxInterval should be greater or equal to BaseInterval");
  }
  const cluster = keys.JWKSCluster;
  if (cluster === undefined) return;
  if (cluster.DiscoveryType !== '' && !DISCOVERY_TYPES.includes(cluster.DiscoveryType)) {
    throw rejected(`unsupported jwks cluster discovery type: ${quote(cluster.DiscoveryType)}`);
  }
  const tls = cluster.TLSCertificates;
  if (tls === undefined) return;
  if ((tls.CaCertificateProviderInstance === undefined) === (tls.TrustedCA === undefined)) {
    throw rejected("must specify exactly one of: CaCertificateProviderInstance or TrustedCA for JKWS' TLSCertificates");
  }
  if (tls.TrustedCA !== undefined && countSet(...Object.values(tls.TrustedCA)) !== 1) {
    throw rejected("must specify exactly one of: Filename, EnvironmentVariable, InlineString or InlineBytes for JWKS' TrustedCA");
  }
}

function findLocationProblem(location: JwtProvider['Locations'][number]): string[] {
  const { Header: header, QueryParam: parameter, Cookie: cookie } = location;
  if (countSet(header, parameter, cookie) !== 1) {
    return ['must set exactly one of: JWT location header, query param or cookie'];
  }
  if (header?.Name === '') return ['JWT location header name must be specified'];
  if (cookie?.Name === '') return ['JWT location cookie name must be specified'];
  return parameter?.Name === '' ? ['JWT location query param name must be specified'] : [];
}
