import type { InboundSnapshot, IssuedCert } from '@lictor/protocol';
import { namedConfig, type ProtoMessage, type TransportSocket } from '../proto/index.ts';
import { admittedCallers } from './rbac/handshake.ts';
import type { ResourceSet } from './resource-set.ts';

type TlsParameters = ProtoMessage<'envoy.extensions.transport_sockets.tls.v3.TlsParameters'>;
type CommonTls = ProtoMessage<'envoy.extensions.transport_sockets.tls.v3.CommonTlsContext'>;
type SecretReference = ProtoMessage<'envoy.extensions.transport_sockets.tls.v3.SdsSecretConfig'>;
type NameMatch = ProtoMessage<'envoy.type.matcher.v3.StringMatcher'>;

/** The TLS settings of the mesh entry or of a gateway. */
interface WrittenTls {
  readonly TLSMinVersion?: string;
  readonly TLSMaxVersion?: string;
  readonly CipherSuites?: readonly string[];
  readonly ECDHCurves?: readonly string[];
}

export const UPSTREAM_TLS = 'envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext';
export const DOWNSTREAM_TLS = 'envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext';
export const TLS_INSPECTOR = namedConfig(
  'envoy.filters.listener.tls_inspector',
  'envoy.extensions.filters.listener.tls_inspector.v3.TlsInspector',
  {},
);

/** Mutual TLS to an instance that has to prove one of the SPIFFE IDs. Without any, Envoy would accept every service. */
export function outboundTls(set: ResourceSet, sni: string | undefined, identities: readonly [string, ...string[]]): TransportSocket {
  // The names of services ignore case, and a certificate has the spelling of its registration.
  const names = identities.map((exact) => ({ exact, ignore_case: true }));
  const common_tls_context = mutualTls(set, set.snapshot.Leaf, set.mesh.TLS?.Outgoing, names);
  return namedConfig('tls', UPSTREAM_TLS, { sni, common_tls_context });
}

/** Mutual TLS from the mesh. An HTTP service accepts every member, so that a denied request gets an answer. */
export function inboundTls(set: ResourceSet, leaf: IssuedCert, inbound: InboundSnapshot, readsRequests: boolean): TransportSocket {
  const { TrustDomain } = set.snapshot.Roots;
  const members = [
    readsRequests ? { prefix: `spiffe://${TrustDomain}/` } : { safe_regex: { regex: admittedCallers(inbound, TrustDomain) } },
  ];
  return namedConfig('tls', DOWNSTREAM_TLS, {
    common_tls_context: { ...mutualTls(set, leaf, set.mesh.TLS?.Incoming, members), alpn_protocols: alpnOf(inbound.Protocol) },
    require_client_certificate: true,
    // A resumed session would not show its certificate again (CVE-2022-21654).
    disable_stateless_session_resumption: true,
    disable_stateful_session_resumption: true,
  });
}

/** Certificates are secrets of their own, so that a rotation drains no listener and closes no connection. */
export function addCertificate(
  set: ResourceSet,
  name: string,
  { CertPEM, PrivateKeyPEM }: Pick<IssuedCert, 'CertPEM' | 'PrivateKeyPEM'>,
): SecretReference {
  const tls_certificate = { certificate_chain: { inline_string: CertPEM }, private_key: { inline_string: PrivateKeyPEM } };
  return { name: set.add('secrets', name, { tls_certificate }), sds_config: set.ads };
}

export function addTrustedRoots(set: ResourceSet, name: string, pems: readonly string[]): SecretReference {
  const inline_string = pems.map((pem) => `${pem.trimEnd()}\n`).join('');
  return { name: set.add('secrets', name, { validation_context: { trusted_ca: { inline_string } } }), sds_config: set.ads };
}

export function tlsParameters({ TLSMinVersion, TLSMaxVersion, CipherSuites, ECDHCurves }: WrittenTls = {}): TlsParameters {
  const version = (name = '') => (name === '' || name === 'TLS_AUTO' ? undefined : (name as TlsParameters['tls_minimum_protocol_version']));
  return {
    tls_minimum_protocol_version: version(TLSMinVersion),
    // By itself Envoy offers at most TLS 1.2 as a client.
    tls_maximum_protocol_version: version(TLSMaxVersion) ?? 'TLSv1_3',
    cipher_suites: CipherSuites?.map(boringSslName),
    ecdh_curves: ECDHCurves,
  };
}

export function alpnOf(protocol: string): readonly string[] | undefined {
  if (protocol === 'http') return ['http/1.1'];
  return speaksHttp2(protocol) ? ['h2', 'http/1.1'] : undefined;
}

export function speaksHttp2(protocol: string): boolean {
  return protocol === 'http2' || protocol === 'grpc';
}

function mutualTls(set: ResourceSet, leaf: IssuedCert, settings: WrittenTls | undefined, names: readonly NameMatch[]): CommonTls {
  const roots = set.snapshot.Roots.Roots.map(({ RootCert }) => RootCert);
  return {
    tls_params: tlsParameters(settings),
    tls_certificate_sds_secret_configs: [addCertificate(set, `leaf:${leaf.Service ?? set.snapshot.Service}`, leaf)],
    combined_validation_context: {
      default_validation_context: { match_typed_subject_alt_names: names.map((matcher) => ({ san_type: 'URI', matcher })) },
      validation_context_sds_secret_config: addTrustedRoots(set, 'roots', roots),
    },
  };
}

/** Turns `TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA` into `ECDHE-RSA-AES128-SHA`. */
function boringSslName(suite: string): string {
  return suite.replace(/^TLS_(RSA_)?|WITH_|CBC_|(?<=AES)_|(?<=POLY1305)_SHA256/g, '').replaceAll('_', '-');
}
