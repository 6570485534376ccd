import type { IssuedCert } from '@lictor/protocol';
import type { EdgeCertificate, EdgeListener } from '@lictor/protocol/internal';
import { namedConfig, type TransportSocket } from '../../proto/index.ts';
import type { ResourceSet } from '../resource-set.ts';
import { addCertificate, alpnOf, DOWNSTREAM_TLS, tlsParameters } from '../tls.ts';

/** TLS for clients outside the mesh, which show no certificate. Of several certificates Envoy takes the one with the client's server name. */
export function edgeTls(
  set: ResourceSet,
  listener: EdgeListener,
  certificates: readonly EdgeCertificate[],
  leaf: IssuedCert,
): TransportSocket {
  return namedConfig('tls', DOWNSTREAM_TLS, {
    common_tls_context: {
      tls_params: tlsParameters(listener.TLS),
      alpn_protocols: alpnOf(listener.Protocol),
      tls_certificate_sds_secret_configs: certificates.map((certificate) => addSecret(set, certificate, leaf)),
    },
  });
}

function addSecret(set: ResourceSet, { Name, Source }: EdgeCertificate, leaf: IssuedCert): ReturnType<typeof addCertificate> {
  if (Source.Kind === 'leaf') return addCertificate(set, 'edge-leaf', leaf);
  if (Source.Kind === 'sds') {
    const grpc_services = [{ envoy_grpc: { cluster_name: Source.ClusterName } }];
    const api_config_source = { api_type: 'GRPC', transport_api_version: 'V3', grpc_services } as const;
    return { name: Source.CertResource, sds_config: { api_config_source, resource_api_version: 'V3' } };
  }
  const { Kind, Certificate, PrivateKey } = Source;
  if (Kind === 'inline') return addCertificate(set, `inline-certificate:${Name}`, { CertPEM: Certificate, PrivateKeyPEM: PrivateKey });
  // Envoy reads the files of a secret again when one is moved into their folder.
  const tls_certificate = { certificate_chain: { filename: Certificate }, private_key: { filename: PrivateKey } };
  return { name: set.add('secrets', `file-system-certificate:${Name}`, { tls_certificate }), sds_config: set.ads };
}
