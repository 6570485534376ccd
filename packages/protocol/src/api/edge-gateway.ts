import type { RouteMatch, ServiceRoute } from './discovery-chain.ts';

export const EDGE_KINDS = ['ingress-gateway', 'api-gateway'] as const;
export type EdgeKind = (typeof EDGE_KINDS)[number];

/** The configuration of an ingress or API gateway, in one form for both kinds and for every proxy. It contains private keys. */
export interface EdgeConfig {
  /** One for each port that has something to serve. */
  readonly Listeners: readonly EdgeListener[];
  /** The services behind the listeners, each with `limits` and `passive_health_check` as an upstream's `config` has them. */
  readonly Upstreams: readonly EdgeUpstream[];
  /** The DNS names in the leaf that the listeners present. */
  readonly DnsNames: readonly string[];
  /** Why parts of the config entries have no effect. */
  readonly Problems: readonly string[];
}

export interface EdgeUpstream {
  /** The name by which listeners and rules refer to the upstream. With `Backend` no service has it, so an earlier agent calls nothing. */
  readonly Service: string;
  readonly Config: Readonly<Record<string, unknown>>;
  readonly Backend?: BackendSettings;
}

/** How an API gateway reaches a service for which a route has an address, a protocol or TLS. */
export interface BackendSettings {
  readonly Service: string;
  /** The host and port of a server outside the mesh. With the empty text the service's instances are called by mutual TLS. */
  readonly Address: string;
  /** TLS to the application itself. For a service in the mesh it runs inside of the mutual TLS. */
  readonly TLS?: BackendTls;
}

export interface BackendTls {
  readonly ServerName: string;
  /** The certificates to trust, as PEM. With the empty text they are those of the machine. */
  readonly CA: string;
  /** The DNS names and URIs of which the certificate must have one. Without any it must have `ServerName`. */
  readonly SubjectAltNames: readonly string[];
  readonly Client?: { readonly Certificate: string; readonly PrivateKey: string };
}

export interface EdgeListener {
  readonly Port: number;
  /** `tcp`, `http`, `http2` or `grpc`. */
  readonly Protocol: string;
  readonly TLS: EdgeTlsParameters;
  /** The listener's certificates, of which no two share a server name; empty for a listener without TLS. */
  readonly Certificates: readonly EdgeCertificate[];
  /** The service to which a TCP listener forwards its connections; empty for the other protocols. */
  readonly Service: string;
  /** The virtual hosts, of which no two share a domain. */
  readonly VirtualHosts: readonly EdgeVirtualHost[];
  readonly MaxRequestHeadersKB?: number;
  /** A host is matched without its port, which a node port or a load balancer makes differ from the listener's. */
  readonly IgnoresHostPort?: boolean;
  /** Clients must show a certificate that one of these PEM certificates has signed. Only an item of `ByServerName` has this. */
  readonly ClientCA?: string;
  /**
   * The listeners among which the TLS server name of a connection chooses: an exact name, the longest `*.suffix`, or else `*`. One for TCP
   * without a service closes its connections. The listener that has this list serves nothing itself, and so does an earlier proxy.
   */
  readonly ByServerName?: readonly (EdgeListener & { readonly ServerName: string })[];
}

export interface EdgeTlsParameters {
  readonly TLSMinVersion: string;
  readonly TLSMaxVersion: string;
  readonly CipherSuites: readonly string[];
}

export interface EdgeCertificate {
  /** The config entry or service to which the certificate belongs. */
  readonly Name: string;
  /**
   * The TLS server names that select this certificate. Certificates without names serve all other clients. If the listener has no such
   * certificate, those clients use no TLS.
   */
  readonly ServerNames: readonly string[];
  readonly Source: EdgeCertificateSource;
}

export type EdgeCertificateSource =
  | { readonly Kind: 'leaf' }
  /** PEM texts, or their paths on the gateway's machine. */
  | { readonly Kind: 'inline' | 'file'; readonly Certificate: string; readonly PrivateKey: string }
  | { readonly Kind: 'sds'; readonly ClusterName: string; readonly CertResource: string };

export interface EdgeVirtualHost {
  readonly Name: string;
  /** The host's domains in lower case. The order of matching is: an exact name, the longest `*suffix`, the longest `prefix*`, and `*`. */
  readonly Domains: readonly string[];
  /** The name of a certificate to which this host is bound: its connections serve only this host, and no other connections do. */
  readonly Certificate?: string;
  /** The host's rules. The first one that matches applies. */
  readonly Rules: readonly EdgeRule[];
  /** The host belongs to another server name than the connection has, so its requests get the status 421. */
  readonly IsMisdirected?: boolean;
}

export interface EdgeRule {
  readonly Match: RouteMatch;
  /** The services among which requests are split. Without any, and without a redirect or a preflight, the rule answers with status 500. */
  readonly Backends: readonly EdgeBackend[];
  readonly Redirect?: EdgeRedirect;
  /** The rule answers the preflight request of a browser itself, with status 200 and these headers. */
  readonly Preflight?: Pick<EdgeFilters, 'ResponseHeaders'>;
  /** The rule matches only origins that its CORS filter allows. Its responses name the origin as the client has sent it. */
  readonly GrantsOrigin?: boolean;
}

/** The parts of the new location. Empty ones, and the query, stay those of the request. */
export interface EdgeRedirect extends Pick<EdgeFilters, 'PrefixRewrite' | 'ResponseHeaders'> {
  readonly StatusCode: number;
  readonly Scheme: string;
  readonly Hostname: string;
  readonly Port: number;
  /** The port is that of the scheme, so the location need not name it. */
  readonly IsDefaultPort?: boolean;
}

export interface EdgeBackend {
  readonly Service: string;
  /** The backend's relative share of the requests, at least 1. */
  readonly Weight: number;
  readonly Filters: EdgeFilters;
  /** The services that get copies of a share of the requests. */
  readonly Mirrors?: readonly { readonly Service: string; readonly Percent: number }[];
}

/** Rewrite, headers, retries and timeouts. After a `PathRegex`, `PrefixRewrite` replaces the whole path. */
export type EdgeFilters = Omit<NonNullable<ServiceRoute['Destination']>, 'Service' | 'ServiceSubset' | 'Namespace' | 'Partition'>;
