import { block, both, ENTERPRISE, envoy, noEffect, refused, type Section, servers } from './section.ts';

export const INTENTION_SECTIONS: readonly Section[] = [
  {
    title: 'service-intentions',
    text: 'This entry is the authorization policy for the service `Name`, or for every service if the name is `*`. It controls which services may call it. An exact name takes precedence over `*`, and the destination is compared before the source.',
    example: `
Name = "api"
Sources = [
  { Name = "admin", Action = "allow" },
  { Name = "web", Permissions = [{ Action = "allow", HTTP = { PathPrefix = "/v1/", Methods = ["GET"] } }] },
]`,
    fields: {
      Audit: both('Puts the destination into [audit mode](audit-mode.md), in which **denied calls are let through**.'),
      JWT: block(['JWT requirement'], both('Requires this JWT on requests that `Sources` allows.')),
      Sources: both('One intention for each caller.'),
      'Sources.Name': both('The calling service, or `*`.'),
      'Sources.Peer': both('The peer to which the caller belongs.', 'this cluster'),
      'Sources.Action': both('`allow` or `deny`. A source has either this or `Permissions`.'),
      'Sources.Permissions': block(
        ['Permission'],
        both('Layer 7 rules for HTTP requests. The first match wins. If none matches, the default policy applies.'),
      ),
      'Sources.Audit': both('With the action `deny`, the intention only reports what it would deny.'),
      'Sources.Description': noEffect('A note of up to 512 bytes.'),
      'Sources.Type': noEffect('Only `consul` is accepted.', '`consul`'),
      'Sources.SamenessGroup': refused(ENTERPRISE),
      'Sources.Precedence': servers("The intention's precedence, computed from the source and destination names."),
      'Sources.LegacyID': servers('The ID of an intention that `POST /v1/connect/intentions` has created. Writing the entry removes it.'),
      'Sources.LegacyCreateTime': servers('When the legacy intention was created.'),
      'Sources.LegacyUpdateTime': servers('When the legacy intention was last updated.'),
      'Sources.LegacyMeta': servers("The legacy intention's metadata. Must be omitted on writes."),
    },
  },
  {
    title: 'Permission',
    fields: {
      Action: both('`allow` or `deny`.'),
      HTTP: block(['Path match'], both('Conditions that must all match. At least one is required.')),
      'HTTP.Methods': both('The request has one of these methods.', 'all'),
      'HTTP.Header': block(['Header match'], both('Conditions for headers.')),
      'HTTP.Header.Contains': both('The value contains this text.'),
      'HTTP.Header.IgnoreCase': both('`Exact`, `Prefix`, `Suffix` and `Contains` ignore case.'),
      JWT: block(['JWT requirement'], both('The permission matches only requests with this token.')),
    },
  },
  {
    title: 'JWT requirement',
    fields: {
      Providers: both('The request must carry a token that one of these providers verifies.'),
      'Providers.Name': both('The name of an existing `jwt-provider`.'),
      'Providers.VerifyClaims': both('The token must have all of these claims.'),
      'Providers.VerifyClaims.Path': both('The keys that lead to the claim, such as `["access", "role"]`.'),
      'Providers.VerifyClaims.Value': both('The required value. If the claim is a list, it must contain this value.'),
    },
  },
  {
    title: 'jwt-provider',
    text: 'This entry configures JWT authentication: it tells sidecars how to verify tokens from one issuer. It takes effect when an intention references it. See [Inbound traffic](inbound.md) for the limits.',
    example: `
Name = "login"
Issuer = "https://id.example.com"
Audiences = ["api"]
JSONWebKeySet { Remote { URI = "https://id.example.com/keys" } }`,
    fields: {
      Issuer: both('The required value of the `iss` claim.', 'any'),
      Audiences: both('The claim `aud` must contain one of these.', 'any'),
      ClockSkewSeconds: both('The clock skew allowed when checking `exp` and `nbf`.', '30'),
      'JSONWebKeySet.Local.JWKS': both('The base64-encoded key set. Set exactly one of `Local.JWKS`, `Local.Filename` and `Remote`.'),
      'JSONWebKeySet.Local.Filename': both("A file with the key set, on the proxy's machine."),
      'JSONWebKeySet.Remote': block(['Remote key set'], both('A server from which each proxy fetches the key set.')),
      Locations: both(
        'Where to look for the token. Each item names one header, query parameter or cookie.',
        '`Authorization: Bearer` and `?access_token`',
      ),
      'Locations.Header.Name': both('The name of the header.'),
      'Locations.Header.ValuePrefix': both('The text before the token.'),
      'Locations.Header.Forward': both(
        "Forwards the verified token to the application. Envoy applies this to all of the provider's locations.",
      ),
      'Locations.QueryParam.Name': both('The name of the query parameter.'),
      'Locations.Cookie.Name': both('The name of the cookie.'),
      'Forwarding.HeaderName': both('The header that forwards the verified payload to the application, base64url-encoded.'),
      'Forwarding.PadForwardPayloadHeader': both('Pads the forwarded payload with `=`.'),
      'CacheConfig.Size': both('How many verified tokens are cached. Without this block Envoy caches none.', '100'),
    },
  },
  {
    title: 'Remote key set',
    fields: {
      URI: both('The URL of the key set.'),
      RequestTimeoutMs: both('The timeout for each request.', '5000'),
      CacheDuration: both('How long the keys are used before they are fetched again.', '`5m`; Envoy uses its own default'),
      FetchAsynchronously: both('Fetches the keys before the first request needs them.'),
      'RetryPolicy.NumRetries': both('How many times a failed request is retried.'),
      'RetryPolicy.RetryPolicyBackOff.BaseInterval': both('The initial backoff between retries.', '`1s`'),
      'RetryPolicy.RetryPolicyBackOff.MaxInterval': both('The maximum backoff.', '`10s`; Envoy uses its own default'),
      'JWKSCluster.DiscoveryType': envoy(
        '`LOGICAL_DNS` gives the cluster that type. `STATIC`, `STRICT_DNS`, `EDS` and `ORIGINAL_DST` change nothing.',
      ),
      'JWKSCluster.ConnectTimeout': envoy('The connection timeout.', '`5s`'),
      'JWKSCluster.TLSCertificates': block(
        ['CAs of a key set'],
        both('The CAs that verify an `https` server.', "the system CAs on the proxy's machine"),
      ),
    },
  },
  {
    title: 'CAs of a key set',
    text: 'Only one source of certificates may be set.',
    fields: {
      'TrustedCA.Filename': both("A PEM file on the proxy's machine."),
      'TrustedCA.EnvironmentVariable': both('An environment variable of the proxy that contains the PEM certificates.'),
      'TrustedCA.InlineString': both('The certificates as PEM.'),
      'TrustedCA.InlineBytes': both('The certificates as base64-encoded PEM.'),
      'CaCertificateProviderInstance.InstanceName': noEffect(
        'Do not set it: the built-in proxy then fetches no keys, and **Envoy trusts the CAs of its machine**. Both cases are logged.',
      ),
      'CaCertificateProviderInstance.CertificateName': noEffect('See `InstanceName`.'),
    },
  },
];
