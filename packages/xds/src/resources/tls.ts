import { isHttpLike, meshGatewayUri, usesHttp2 } from '@lictor/mesh/internal';
import type { BackendTls, ImportedService, InboundSnapshot, IssuedCert, PeerTrustBundle } from '@lictor/protocol/internal';
import { namedConfig, type ProtoMessage, type TransportSocket } from '../proto/index.ts';
import { admittedCallers } from './rbac/handshake.ts';
import type { ResourceSet } from './resource-set.ts';
import { envoyServerIdentity } from './server-identity.ts';

type TlsParameters = ProtoMessage<'envoy.extensions.transport_sockets.tls.v3.TlsParameters'>;
type CommonTls = ProtoMessage<'envoy.extensions.transport_sockets.tls.v3.CommonTlsContext'>;
type SecretReference = ProtoMessage<'envoy.extensions.transport_sockets.tls.v3.SdsSecretConfig'>;
type NameMatch = ProtoMessage<'envoy.type.matcher.v3.StringMatcher'>;
type Validation = ProtoMessage<'envoy.extensions.transport_sockets.tls.v3.CertificateValidationContext'>;
type DomainRoots = Pick<PeerTrustBundle, 'PeerName' | 'TrustDomain' | 'RootPEMs'>;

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
/** A resumed session would not show its certificate again (CVE-2022-21654). */
export const CLIENT_CERTIFICATES = {
  require_client_certificate: true,
  disable_stateless_session_resumption: true,
  disable_stateful_session_resumption: true,
};

/** Mutual TLS to an instance that has to prove one of the SPIFFE IDs. Without any, Envoy would accept every service. */
export function outboundTls(
  set: ResourceSet,
  sni: string | undefined,
  identities: readonly [string, ...string[]],
  addRoots = addOwnRoots,
): TransportSocket {
  // The names of services ignore case, and a certificate has the spelling of its registration.
  const names = identities.map((exact) => ({ exact, ignore_case: true }));
  const common_tls_context = mutualTls(set, set.snapshot.Leaf, set.mesh.TLS?.Outgoing, names, addRoots);
  return namedConfig('tls', UPSTREAM_TLS, { sni, common_tls_context });
}

/** Mutual TLS to a service of a peer, or to the mesh gateway that answers for it. Only the roots of that peer count. */
export function importTls(
  set: ResourceSet,
  { SNI, Identities, TrustBundle: { TrustDomain, Datacenter, RootPEMs } }: ImportedService,
): TransportSocket {
  const services = Identities.map((name) => `spiffe://${TrustDomain}/ns/default/dc/${Datacenter}/svc/${name}`);
  return outboundTls(set, SNI, [meshGatewayUri(TrustDomain, Datacenter), ...services], () =>
    addTrustedRoots(set, `roots:${TrustDomain}`, RootPEMs),
  );
}

/** TLS from an API gateway to a server outside the mesh. */
export function backendTls(set: ResourceSet, { ServerName, CA, SubjectAltNames, Client }: BackendTls, protocol: string): TransportSocket {
  const matchOf = (name: string) =>
    name.includes('://')
      ? ({ san_type: 'URI', matcher: { exact: name } } as const)
      : envoyServerIdentity(name).match_typed_subject_alt_names[0];
  const own = Client && addCertificate(set, 'backend-certificate', { CertPEM: Client.Certificate, PrivateKeyPEM: Client.PrivateKey });
  return namedConfig('tls', UPSTREAM_TLS, {
    sni: envoyServerIdentity(ServerName).sni,
    common_tls_context: {
      tls_params: tlsParameters(),
      alpn_protocols: alpnOf(protocol)?.slice(0, 1),
      tls_certificate_sds_secret_configs: own && [own],
      validation_context: {
        trusted_ca: inlinePems(CA === '' ? set.publicRoots() : [CA]),
        match_typed_subject_alt_names: (SubjectAltNames.length > 0 ? SubjectAltNames : [ServerName]).map(matchOf),
      },
    },
  });
}

/** Mutual TLS from the mesh, and for TCP from the service's peers. An HTTP service accepts every member, so that a denied request gets an answer. */
export function inboundTls(set: ResourceSet, leaf: IssuedCert, inbound: InboundSnapshot, readsRequests: boolean): TransportSocket {
  const { Protocol, Peers = [] } = inbound;
  const domains = [ownDomain(set), ...(isHttpLike(Protocol) ? [] : Peers)];
  const admitted = ({ TrustDomain, PeerName }: DomainRoots): NameMatch => ({
    safe_regex: { regex: admittedCallers(inbound, TrustDomain, PeerName) },
  });
  const addRoots = domains.length === 1 ? addOwnRoots : () => addTrustDomains(set, domains);
  const callers = domains.map(readsRequests ? anyMemberOf : admitted);
  if (readsRequests || !set.discoversFilters) return downstreamTls(set, leaf, Protocol, callers, addRoots);
  // The admitted callers are in a secret, which Envoy also applies to a listener that it cannot update. The secret repeats the roots,
  // because Envoy validates with only one.
  const roots = domains.length === 1 ? { trusted_ca: inlinePems(ownDomain(set).RootPEMs) } : trustDomainsOf(domains);
  const name = set.add('secrets', `callers:${leaf.Service ?? set.snapshot.Service}:${listOf(domains)}`, {
    validation_context: { ...roots, ...acceptedNames(callers) },
  });
  return downstreamTls(set, leaf, Protocol, [], () => ({ name, sds_config: set.ads }));
}

/** Mutual TLS from these peers alone, to a mesh gateway. */
export function exportTls(set: ResourceSet, peers: readonly PeerTrustBundle[], protocol: string): TransportSocket {
  return downstreamTls(set, set.snapshot.Leaf, protocol, peers.map(anyMemberOf), () => addTrustDomains(set, peers));
}

function downstreamTls(
  set: ResourceSet,
  leaf: IssuedCert,
  protocol: string,
  members: readonly NameMatch[],
  addRoots: typeof addOwnRoots,
): TransportSocket {
  return namedConfig('tls', DOWNSTREAM_TLS, {
    common_tls_context: { ...mutualTls(set, leaf, set.mesh.TLS?.Incoming, members, addRoots), alpn_protocols: alpnOf(protocol) },
    ...CLIENT_CERTIFICATES,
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
  return { name: set.add('secrets', name, { validation_context: { trusted_ca: inlinePems(pems) } }), sds_config: set.ads };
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
  return usesHttp2(protocol) ? ['h2', 'http/1.1'] : undefined;
}

function anyMemberOf({ TrustDomain }: DomainRoots): NameMatch {
  return { prefix: `spiffe://${TrustDomain}/` };
}

function ownDomain({ snapshot: { Roots } }: ResourceSet): DomainRoots {
  return { PeerName: '', TrustDomain: Roots.TrustDomain, RootPEMs: Roots.Roots.map(({ RootCert }) => RootCert) };
}

export function addOwnRoots(set: ResourceSet): SecretReference {
  return addTrustedRoots(set, 'roots', ownDomain(set).RootPEMs);
}

/**
 * Adds roots that are each valid only for their own trust domain. The secret's name lists the domains, so that a listener never trusts a
 * domain that its intentions do not know yet.
 */
function addTrustDomains(set: ResourceSet, domains: readonly DomainRoots[]): SecretReference {
  return { name: set.add('secrets', `domains:${listOf(domains)}`, { validation_context: trustDomainsOf(domains) }), sds_config: set.ads };
}

function listOf(domains: readonly DomainRoots[]): string {
  return domains.map(({ TrustDomain }) => TrustDomain).join();
}

function trustDomainsOf(domains: readonly DomainRoots[]): Validation {
  const trust_domains = domains.map(({ TrustDomain, RootPEMs }) => ({ name: TrustDomain, trust_bundle: inlinePems(RootPEMs) }));
  const type = 'envoy.extensions.transport_sockets.tls.v3.SPIFFECertValidatorConfig';
  return { custom_validator_config: namedConfig('envoy.tls.cert_validator.spiffe', type, { trust_domains }) };
}

function acceptedNames(names: readonly NameMatch[]): Validation {
  return { match_typed_subject_alt_names: names.map((matcher) => ({ san_type: 'URI', matcher })) };
}

function inlinePems(pems: readonly string[]): { readonly inline_string: string } {
  return { inline_string: pems.map((pem) => `${pem.trimEnd()}\n`).join('') };
}

function mutualTls(
  set: ResourceSet,
  leaf: IssuedCert,
  settings: WrittenTls | undefined,
  names: readonly NameMatch[],
  addRoots: typeof addOwnRoots,
): CommonTls {
  return {
    tls_params: tlsParameters(settings),
    tls_certificate_sds_secret_configs: [addCertificate(set, `leaf:${leaf.Service ?? set.snapshot.Service}`, leaf)],
    combined_validation_context: {
      default_validation_context: acceptedNames(names),
      validation_context_sds_secret_config: addRoots(set),
    },
  };
}

/** Turns `TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA` into `ECDHE-RSA-AES128-SHA`. */
function boringSslName(suite: string): string {
  return suite.replace(/^TLS_(RSA_)?|WITH_|CBC_|(?<=AES)_|(?<=POLY1305)_SHA256/g, '').replaceAll('_', '-');
}
