import type { RouteMatch, ServiceRoute } from './discovery-chain.ts';

export const EDGE_KINDS = ['ingress-gateway', 'api-gateway'] as const;
export type EdgeKind = (typeof EDGE_KINDS)[number];

/** What an ingress or API gateway does, in one form for both kinds and for every proxy. It contains private keys. */
export interface EdgeConfig {
  /** One for each port that has something to serve. */
  readonly Listeners: readonly EdgeListener[];
  /** The services behind the listeners, each with `limits` and `passive_health_check` as an upstream's `config` has them. */
  readonly Upstreams: readonly EdgeUpstream[];
  /** The names in the leaf that the listeners show. */
  readonly DnsNames: readonly string[];
  /** Why parts of the config entries have no effect. */
  readonly Problems: readonly string[];
}

export interface EdgeUpstream {
  readonly Service: string;
  readonly Config: Readonly<Record<string, unknown>>;
}

export interface EdgeListener {
  readonly Port: number;
  /** `tcp`, `http`, `http2` or `grpc`. */
  readonly Protocol: string;
  readonly TLS: EdgeTlsParameters;
  /** Empty for a listener without TLS. No server name is in two of them. */
  readonly Certificates: readonly EdgeCertificate[];
  /** Where the connections of a TCP listener go; empty for the other protocols. */
  readonly Service: string;
  /** No domain is in two of them. */
  readonly VirtualHosts: readonly EdgeVirtualHost[];
  readonly MaxRequestHeadersKB?: number;
}

export interface EdgeTlsParameters {
  readonly TLSMinVersion: string;
  readonly TLSMaxVersion: string;
  readonly CipherSuites: readonly string[];
}

export interface EdgeCertificate {
  /** The config entry or service that it belongs to. */
  readonly Name: string;
  /** The names by which a client asks for it. Certificates without any serve all other clients; without those, such clients use no TLS. */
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
  /** In lower case. An exact name beats the longest `*suffix`, that the longest `prefix*`, and that `*`. */
  readonly Domains: readonly string[];
  /** The name of a certificate whose connections serve this host and no other. Other connections do not serve it. */
  readonly Certificate?: string;
  /** The first one that matches counts. */
  readonly Rules: readonly EdgeRule[];
}

export interface EdgeRule {
  readonly Match: RouteMatch;
  /** Without any, the rule answers 500. */
  readonly Backends: readonly EdgeBackend[];
}

export interface EdgeBackend {
  readonly Service: string;
  /** At least 1. */
  readonly Weight: number;
  readonly Filters: EdgeFilters;
}

/** Rewrite, headers, retries and timeouts. After a `PathRegex`, `PrefixRewrite` replaces the whole path. */
export type EdgeFilters = Omit<NonNullable<ServiceRoute['Destination']>, 'Service' | 'ServiceSubset' | 'Namespace' | 'Partition'>;
