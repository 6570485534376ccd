import { DEFAULT_CONNECT_TIMEOUT_MS, type JwtProvider, jwtProviderSchema } from '@lictor/mesh/internal';
import { readKeySet } from '@lictor/pki/internal';
import { type ConfigEntry, decode } from '@lictor/protocol/internal';
import { type HttpFilter, namedConfig, protoDuration, type ProtoMessage, socketAddress, type TransportSocket } from '../proto/index.ts';
import { addFixedCluster } from './clusters.ts';
import { JWT_FILTER, payloadKeyOf } from './rbac/claims.ts';
import { maybeDuration, type ResourceSet } from './resource-set.ts';
import { envoyServerIdentity } from './server-identity.ts';
import { tlsParameters, UPSTREAM_TLS } from './tls.ts';

type Provider = ProtoMessage<'envoy.extensions.filters.http.jwt_authn.v3.JwtProvider'>;
type RemoteKeys = NonNullable<NonNullable<JwtProvider['JSONWebKeySet']>['Remote']>;

const DEFAULT_FETCH_TIMEOUT_MS = 5000;
/** Where Debian, Alpine and Envoy's own images keep the system's roots. */
const SYSTEM_ROOTS = '/etc/ssl/certs/ca-certificates.crt';

/** The JWT filter only verifies tokens and records their claims. The intentions decide whether a request needs a token. */
export function jwtFilters(set: ResourceSet, entries: readonly ConfigEntry[]): readonly HttpFilter[] {
  if (entries.length === 0) return [];
  const providers = Object.fromEntries(entries.map((entry) => [entry.Name, providerOf(set, decode(jwtProviderSchema, entry))]));
  const requirements = entries.map(({ Name }) => ({
    requires_any: { requirements: [{ provider_name: Name }, { allow_missing_or_failed: {} }] },
  }));
  const rules = [{ match: { prefix: '' }, requires: requirements.length === 1 ? requirements[0] : { requires_all: { requirements } } }];
  return [namedConfig(JWT_FILTER, 'envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication', { providers, rules })];
}

function providerOf(set: ResourceSet, entry: JwtProvider): Provider {
  const { Name, Locations, Forwarding, CacheConfig, JSONWebKeySet: keys } = entry;
  const headers = Locations.flatMap(({ Header }) => Header ?? []);
  // Envoy acknowledges a discovered filter whose keys it cannot read, so no rejection would tell the operator.
  if (keys?.Local?.JWKS && !hasKey(keys.Local.JWKS))
    set.warn(`jwt-provider/${Name}: JSONWebKeySet.Local.JWKS has no usable key, so no token is verified`);
  if (keys?.Remote?.JWKSCluster?.TLSCertificates?.CaCertificateProviderInstance !== undefined)
    set.warn(`jwt-provider/${Name}: CaCertificateProviderInstance is ignored, so the CAs of Envoy's machine are trusted: use TrustedCA`);
  return {
    issuer: entry.Issuer,
    audiences: entry.Audiences,
    clock_skew_seconds: entry.ClockSkewSeconds,
    payload_in_metadata: payloadKeyOf(Name),
    local_jwks: keys?.Local && (keys.Local.JWKS ? { inline_bytes: keys.Local.JWKS } : { filename: keys.Local.Filename }),
    remote_jwks: keys?.Remote && remoteKeys(set, Name, keys.Remote),
    from_headers: headers.map((header) => ({ name: header.Name, value_prefix: header.ValuePrefix })),
    from_params: Locations.flatMap(({ QueryParam }) => QueryParam?.Name ?? []),
    from_cookies: Locations.flatMap(({ Cookie }) => Cookie?.Name ?? []),
    forward: headers.some(({ Forward }) => Forward),
    forward_payload_header: Forwarding?.HeaderName,
    pad_forward_payload_header: Forwarding?.PadForwardPayloadHeader,
    jwt_cache_config: CacheConfig && { jwt_cache_size: CacheConfig.Size },
  };
}

function hasKey(base64: string): boolean {
  try {
    return readKeySet(Buffer.from(base64, 'base64').toString()).length > 0;
  } catch {
    return false;
  }
}

function remoteKeys(set: ResourceSet, provider: string, remote: RemoteKeys): Provider['remote_jwks'] {
  const ifSet = (ms = 0) => maybeDuration(ms || undefined);
  const { JWKSCluster, RetryPolicy } = remote;
  const url = new URL(remote.URI);
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const isSecure = url.protocol === 'https:';
  const cluster = addFixedCluster(set, `jwks_cluster_${provider}`, socketAddress(host, Number(url.port) || (isSecure ? 443 : 80)), {
    ...(JWKSCluster?.DiscoveryType === 'LOGICAL_DNS' && { type: 'LOGICAL_DNS' }),
    connect_timeout: ifSet(JWKSCluster?.ConnectTimeout) ?? protoDuration(DEFAULT_CONNECT_TIMEOUT_MS),
    transport_socket: isSecure ? verifiedTls(host, remote) : undefined,
  });
  const backOff = RetryPolicy?.RetryPolicyBackOff;
  return {
    http_uri: { uri: remote.URI, cluster, timeout: protoDuration(remote.RequestTimeoutMs || DEFAULT_FETCH_TIMEOUT_MS) },
    cache_duration: ifSet(remote.CacheDuration),
    async_fetch: remote.FetchAsynchronously ? { fast_listener: true } : undefined,
    retry_policy: RetryPolicy && {
      num_retries: RetryPolicy.NumRetries,
      retry_back_off: backOff && { base_interval: ifSet(backOff.BaseInterval) ?? '1s', max_interval: ifSet(backOff.MaxInterval) },
    },
  };
}

/**
 * TLS to the server of a key set. An attacker who replaced the keys could forge tokens, and Envoy verifies nothing without roots and a
 * name.
 */
function verifiedTls(host: string, { JWKSCluster }: RemoteKeys): TransportSocket {
  const roots = JWKSCluster?.TLSCertificates?.TrustedCA;
  const trusted_ca = {
    filename: roots === undefined ? SYSTEM_ROOTS : roots.Filename || undefined,
    environment_variable: roots?.EnvironmentVariable || undefined,
    inline_string: roots?.InlineString || undefined,
    inline_bytes: roots?.InlineBytes || undefined,
  };
  const { sni, ...names } = envoyServerIdentity(host);
  return namedConfig('tls', UPSTREAM_TLS, {
    sni,
    common_tls_context: { tls_params: tlsParameters(), validation_context: { trusted_ca, ...names } },
  });
}
