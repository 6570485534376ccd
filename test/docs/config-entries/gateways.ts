import { block, both, ENTERPRISE, envoy, noEffect, refused, type Section, servers } from './section.ts';

export const GATEWAY_SECTIONS: readonly Section[] = [
  {
    title: 'terminating-gateway',
    text: "This entry links services outside the mesh to the [terminating gateway](mesh-gateways.md) `Name`. The files are on the gateway's machine.",
    example: `
Name = "egress"
Services = [{ Name = "billing", CAFile = "/etc/ssl/billing-ca.pem", SNI = "billing.example.com" }]`,
    fields: {
      Services: both('The linked services.'),
      'Services.Name': both('A service, or `*`.'),
      'Services.CAFile': both('The CAs that verify the service. **Without it the gateway uses no TLS**, even with `SNI`.'),
      'Services.SNI': both('The name that the gateway sends and verifies. **Without it any certificate of those CAs passes.**'),
      'Services.CertFile': both("The gateway's client certificate. It needs `CAFile` and `KeyFile`."),
      'Services.KeyFile': both('The key of that certificate.'),
      'Services.DisableAutoHostRewrite': both(
        "Keeps the host of a request, which is otherwise replaced when the instance's address is a host name.",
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
      Defaults: block(['Gateway limits'], both('The limits for each service that does not set its own.')),
      Listeners: both('The ports of the gateway.'),
      'Listeners.Port': both('A port that no other listener has.'),
      'Listeners.Protocol': both('`tcp`, `http`, `http2` or `grpc`.', '`tcp`'),
      'Listeners.TLS': block(['Gateway TLS'], both("Takes precedence over the gateway's `TLS`, but cannot turn it off.")),
      'Listeners.Services': block(['Ingress service'], both('The services behind the port. With `tcp` there is exactly one.')),
    },
  },
  {
    title: 'Ingress service',
    includes: ['Gateway limits'],
    fields: {
      Name: both("A service, or `*` for all with the listener's HTTP protocol."),
      Hosts: both('The HTTP hosts for which it answers. Each may begin with `*.`.', '`NAME.ingress.*`'),
      'TLS.SDS': block(['Secret discovery'], envoy('A certificate for these hosts.')),
      RequestHeaders: block(['Header changes'], both("Changes requests, after the service's router.")),
      ResponseHeaders: block(['Header changes'], both('Changes responses likewise.')),
      Meta: noEffect('Notes.'),
    },
  },
  {
    title: 'api-gateway',
    text: 'This entry has the listeners of the [API gateway](edge-gateways.md) `Name`. Routes attach services to them.',
    example: `
Name = "edge"
Listeners = [{ Name = "https", Port = 8443, Protocol = "http", TLS = { Certificates = [{ Name = "site" }] } }]`,
    fields: {
      Listeners: block(['API listener'], both('The listeners, at least one.')),
      TLS: block(['Gateway TLS'], both('Defaults for the TLS of all listeners.')),
      Defaults: block(['Gateway limits'], both('The limits for each service that does not set its own.')),
      BackendCertificate: both('The `inline-certificate` that the gateway shows to services with `BackendTLS`.'),
      'ExtAuthz.Enabled': refused('The entry is stored, but the gateway is not accepted and serves no route.'),
      'Status.Conditions': servers('Whether the entry is in use, and why not. A written value is ignored.'),
    },
  },
  {
    title: 'API listener',
    text: 'A listener with any `TLS` setting uses TLS.',
    fields: {
      Name: both('A unique name of lower-case letters, digits, dashes and dots.'),
      Port: both('The port. Listeners with the same port and `ServerName` act as one.'),
      Protocol: both('`tcp`, `http`, `http2` or `grpc`. It is required.'),
      Hostname: both('The HTTP host for which routes may answer. It may begin with `*.`.', 'all'),
      ServerName: both('The TLS server name that selects this listener among those of its port. It excludes `Hostname`.'),
      'TLS.Certificates': block(['Entry reference'], both('The certificates that the listener shows.', "the gateway's leaf")),
      'TLS.SDS': block(['Secret discovery'], envoy('Another source of its certificate.')),
      'TLS.ClientCA': both('CAs as PEM. Every client needs a certificate that one of them has signed.'),
      'TLS.MinVersion': both("Replaces the gateway's `TLSMinVersion`."),
      'TLS.MaxVersion': both("Replaces the gateway's `TLSMaxVersion`."),
      'TLS.CipherSuites': both("Replaces the gateway's `CipherSuites`."),
      MaxRequestHeadersKB: both("The greatest size of a request's head. The built-in proxy takes at most 96.", '60'),
      'Default.JWT.Providers': refused(ENTERPRISE),
      'Override.JWT.Providers': refused(ENTERPRISE),
    },
  },
  {
    title: 'inline-certificate',
    text: 'This entry contains a certificate for API gateways. **Snapshots and all readers of the entry get its key.**',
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
      PrivateKey: both('Its key as PEM. An RSA key needs at least 2,048 bits.'),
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
      PrivateKey: both('The PEM file with its key.'),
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
