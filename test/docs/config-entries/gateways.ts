import { block, both, ENTERPRISE, envoy, noEffect, refused, type Section, servers } from './section.ts';

export const GATEWAY_SECTIONS: readonly Section[] = [
  {
    title: 'terminating-gateway',
    text: "This entry configures egress: it links services outside the mesh to the [terminating gateway](mesh-gateways.md) `Name`. File paths refer to the gateway's machine.",
    example: `
Name = "egress"
Services = [{ Name = "billing", CAFile = "/etc/ssl/billing-ca.pem", SNI = "billing.example.com" }]`,
    fields: {
      Services: both('The linked services.'),
      'Services.Name': both('A service, or `*`.'),
      'Services.CAFile': both('The CAs that verify the service. **Without it the gateway uses no TLS**, even with `SNI`.'),
      'Services.SNI': both(
        'The server name that the gateway sends and verifies. **Without it, any certificate signed by those CAs is accepted.**',
      ),
      'Services.CertFile': both("The gateway's client certificate. It needs `CAFile` and `KeyFile`."),
      'Services.KeyFile': both('The private key for `CertFile`.'),
      'Services.DisableAutoHostRewrite': both(
        "Preserves the `Host` header. By default, it is rewritten when the instance's address is a hostname.",
      ),
    },
  },
  {
    title: 'ingress-gateway',
    text: 'This entry lists the ports and services that the [ingress gateway](edge-gateways.md) `Name` offers to clients outside the mesh.',
    example: `
Name = "ingress"
TLS { Enabled = true }
Listeners = [{ Port = 8443, Protocol = "http", Services = [{ Name = "web", Hosts = ["shop.example.com"] }] }]`,
    fields: {
      TLS: block(['Gateway TLS'], both('TLS for all listeners.')),
      Defaults: block(
        ['Gateway limits'],
        both('Default circuit breaking and outlier detection settings for services that do not set their own.'),
      ),
      Listeners: both('The ports of the gateway.'),
      'Listeners.Port': both('The port, which must be unique among the listeners.'),
      'Listeners.Protocol': both('`tcp`, `http`, `http2` or `grpc`.', '`tcp`'),
      'Listeners.TLS': block(['Gateway TLS'], both("Takes precedence over the gateway's `TLS`, but cannot turn it off.")),
      'Listeners.Services': block(['Ingress service'], both('The services behind the port. With `tcp` there is exactly one.')),
    },
  },
  {
    title: 'Ingress service',
    includes: ['Gateway limits'],
    fields: {
      Name: both("A service, or `*` for all services that use the listener's HTTP protocol."),
      Hosts: both('The hostnames routed to this service. Each may begin with `*.`.', '`NAME.ingress.*`'),
      'TLS.SDS': block(['Secret discovery'], envoy('A certificate for these hosts.')),
      RequestHeaders: block(['Header changes'], both("Changes request headers, after the service's router.")),
      ResponseHeaders: block(['Header changes'], both("Changes response headers, after the service's router.")),
      Meta: noEffect('Free-form metadata.'),
    },
  },
  {
    title: 'api-gateway',
    text: 'This entry defines the listeners of the [API gateway](edge-gateways.md) `Name`. Routes attach services to them.',
    example: `
Name = "edge"
Listeners = [{ Name = "https", Port = 8443, Protocol = "http", TLS = { Certificates = [{ Name = "site" }] } }]`,
    fields: {
      Listeners: block(['API listener'], both('The listeners, at least one.')),
      TLS: block(['Gateway TLS'], both('Defaults for the TLS of all listeners.')),
      Defaults: block(
        ['Gateway limits'],
        both('Default circuit breaking and outlier detection settings for services that do not set their own.'),
      ),
      BackendCertificate: both(
        'The `inline-certificate` that the gateway presents as its client certificate to services with `BackendTLS`.',
      ),
      'ExtAuthz.Enabled': refused('The entry is stored, but the gateway is not accepted and serves no route.'),
      'Status.Conditions': servers('Read-only. Shows whether the entry is in use and, if not, why. Ignored on writes.'),
    },
  },
  {
    title: 'API listener',
    text: 'A listener with any `TLS` setting uses TLS.',
    fields: {
      Name: both('A unique name of lower-case letters, digits, dashes and dots.'),
      Port: both('The port. Listeners with the same port and `ServerName` act as one.'),
      Protocol: both('`tcp`, `http`, `http2` or `grpc`. It is required.'),
      Hostname: both('The hostname that attached routes may serve. It may begin with `*.`.', 'all'),
      ServerName: both(
        'The TLS server name (SNI) that selects this listener when several share a port. Cannot be combined with `Hostname`.',
      ),
      'TLS.Certificates': block(
        ['Entry reference'],
        both('The certificates that the listener presents.', "the gateway's leaf certificate"),
      ),
      'TLS.SDS': block(['Secret discovery'], envoy('Loads the certificate from a secret discovery service (SDS).')),
      'TLS.ClientCA': both('Enables mutual TLS: clients must present a certificate signed by one of these PEM-encoded CAs.'),
      'TLS.MinVersion': both("Replaces the gateway's `TLSMinVersion`."),
      'TLS.MaxVersion': both("Replaces the gateway's `TLSMaxVersion`."),
      'TLS.CipherSuites': both("Replaces the gateway's `CipherSuites`."),
      MaxRequestHeadersKB: both('The maximum size of the request line and headers. The built-in proxy caps it at 96.', '60'),
      'Default.JWT.Providers': refused(ENTERPRISE),
      'Override.JWT.Providers': refused(ENTERPRISE),
    },
  },
  {
    title: 'inline-certificate',
    text: 'This entry stores a certificate for API gateways. **The private key is included in snapshots and is visible to anyone who can read the entry.**',
    example: `
Name = "site"
Certificate = <<END
(the content of site.pem)
END
PrivateKey = <<END
(the content of site-key.pem)
END`,
    fields: {
      Certificate: both('The certificate and its chain, as PEM.'),
      PrivateKey: both('The PEM-encoded private key. RSA keys must have at least 2,048 bits.'),
    },
  },
  {
    title: 'file-system-certificate',
    text: 'This entry names a certificate on the machine of an API gateway, so that its key never reaches the servers.',
    example: `
Name = "site"
Certificate = "/etc/lictor/site.pem"
PrivateKey = "/etc/lictor/site-key.pem"`,
    fields: {
      Certificate: both('The PEM file with the certificate and its chain.'),
      PrivateKey: both('The PEM file with the private key.'),
    },
  },
  {
    title: 'bound-api-gateway',
    text: 'The leader writes this entry to show what is attached to the API gateway `Name`. Proxies do not depend on it.',
    fields: {
      Listeners: servers("The gateway's listeners."),
      'Listeners.Name': servers('The name of the listener.'),
      'Listeners.Routes': block(['Entry reference'], servers('The routes that are bound to it.')),
      'Listeners.Certificates': block(['Entry reference'], servers('Its certificates.')),
      Services: block(['Entry reference'], servers('For each service, the routes that lead to it.')),
    },
  },
];
