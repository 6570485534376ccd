import { block, both, ENTERPRISE, envoy, noEffect, refused, type Section, servers } from './section.ts';

export const INTENTION_SECTIONS: readonly Section[] = [
  {
    title: 'service-intentions',
    text: 'This entry says which services may call the service `Name`, or with `*` every service. An exact name takes precedence over `*`, first that of the destination and then that of the source.',
    example: `
Name = "api"
Sources = [
  { Name = "admin", Action = "allow" },
  { Name = "web", Permissions = [{ Action = "allow", HTTP = { PathPrefix = "/v1/", Methods = ["GET"] } }] },
]`,
    fields: {
      Audit: both('Puts the destination into [audit mode](audit-mode.md), in which **denied calls pass**.'),
      JWT: block(['JWT requirement'], both('A request that one of `Sources` allows also needs this token.')),
      Sources: both('One intention for each caller.'),
      'Sources.Name': both('The calling service, or `*`.'),
      'Sources.Peer': both('The peer to which the caller belongs.', 'this cluster'),
      'Sources.Action': both('`allow` or `deny`. A source has either this or `Permissions`.'),
      'Sources.Permissions': block(
        ['Permission'],
        both('Rules for HTTP requests. The first that matches decides, or else the default policy.'),
      ),
      'Sources.Audit': both('With the action `deny`, the intention only reports what it would deny.'),
      'Sources.Description': noEffect('A note of up to 512 bytes.'),
      'Sources.Type': noEffect('Only `consul` is accepted.', '`consul`'),
      'Sources.SamenessGroup': refused(ENTERPRISE),
      'Sources.Precedence': servers('The rank of the intention, which is computed from both names.'),
      'Sources.LegacyID': servers('The ID of an intention that `POST /v1/connect/intentions` has created. Writing the entry removes it.'),
      'Sources.LegacyCreateTime': servers('When such an intention was created.'),
      'Sources.LegacyUpdateTime': servers('When it was last changed.'),
      'Sources.LegacyMeta': servers('Its metadata, which a written entry must omit.'),
    },
  },
  {
    title: 'Permission',
    fields: {
      Action: both('`allow` or `deny`.'),
      HTTP: block(['Path match'], both('The conditions, of which all must hold. At least one is required.')),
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
      Providers: both('One of these must have verified a token of the request.'),
      'Providers.Name': both('The name of an existing `jwt-provider`.'),
      'Providers.VerifyClaims': both('The token must have all of these claims.'),
      'Providers.VerifyClaims.Path': both('The keys that lead to the claim, such as `["access", "role"]`.'),
      'Providers.VerifyClaims.Value': both('The text that the claim equals, or that is an item of its list.'),
    },
  },
  {
    title: 'jwt-provider',
    text: 'This entry tells sidecars how to verify the tokens of one issuer. It has an effect where an intention names it. [Inbound traffic](inbound.md) has the limits.',
    example: `
Name = "login"
Issuer = "https://id.example.com"
Audiences = ["api"]
JSONWebKeySet { Remote { URI = "https://id.example.com/keys" } }`,
    fields: {
      Issuer: both('The required claim `iss`.', 'any'),
      Audiences: both('The claim `aud` must contain one of these.', 'any'),
      ClockSkewSeconds: both('The tolerance for `exp` and `nbf`.', '30'),
      'JSONWebKeySet.Local.JWKS': both('The key set in base64. Exactly one of this field and the next two is required.'),
      'JSONWebKeySet.Local.Filename': both("A file with the key set, on the proxy's machine."),
      'JSONWebKeySet.Remote': block(['Remote key set'], both('A server from which each proxy fetches the key set.')),
      Locations: both(
        'Where a request has its token. Each item names one header, parameter or cookie.',
        '`Authorization: Bearer` and `?access_token`',
      ),
      'Locations.Header.Name': both('The name of the header.'),
      'Locations.Header.ValuePrefix': both('The text before the token.'),
      'Locations.Header.Forward': both('The application gets the verified token too. Envoy applies this to all locations of the provider.'),
      'Locations.QueryParam.Name': both('The name of the query parameter.'),
      'Locations.Cookie.Name': both('The name of the cookie.'),
      'Forwarding.HeaderName': both('The header in which the application gets the verified payload, in base64url.'),
      'Forwarding.PadForwardPayloadHeader': both('Pads that value with `=`.'),
      'CacheConfig.Size': both('How many verified tokens are cached. Without this block Envoy caches none.', '100'),
    },
  },
  {
    title: 'Remote key set',
    fields: {
      URI: both('The URL of the key set.'),
      RequestTimeoutMs: both('The time limit of one request.', '5000'),
      CacheDuration: both('How long the keys are used before they are fetched again.', '`5m`; Envoy has its own'),
      FetchAsynchronously: both('Fetches the keys before the first request needs them.'),
      'RetryPolicy.NumRetries': both('How often a failed request is repeated.'),
      'RetryPolicy.RetryPolicyBackOff.BaseInterval': both('The first pause between attempts.', '`1s`'),
      'RetryPolicy.RetryPolicyBackOff.MaxInterval': both('The longest pause.', '`10s`; Envoy has its own'),
      'JWKSCluster.DiscoveryType': envoy(
        '`LOGICAL_DNS` gives the cluster that type. `STATIC`, `STRICT_DNS`, `EDS` and `ORIGINAL_DST` change nothing.',
      ),
      'JWKSCluster.ConnectTimeout': envoy('The time limit for a connection.', '`5s`'),
      'JWKSCluster.TLSCertificates': block(
        ['CAs of a key set'],
        both('The CAs that verify an `https` server.', "those of the proxy's machine"),
      ),
    },
  },
  {
    title: 'CAs of a key set',
    text: 'Only one source of certificates may be set.',
    fields: {
      'TrustedCA.Filename': both("A PEM file on the proxy's machine."),
      'TrustedCA.EnvironmentVariable': both('A variable of the proxy that contains PEM.'),
      'TrustedCA.InlineString': both('The certificates as PEM.'),
      'TrustedCA.InlineBytes': both('The same in base64.'),
      'CaCertificateProviderInstance.InstanceName': noEffect(
        'Do not set it: the built-in proxy then fetches no keys, and **Envoy trusts the CAs of its machine**. Both cases are logged.',
      ),
      'CaCertificateProviderInstance.CertificateName': noEffect('The same.'),
    },
  },
];
