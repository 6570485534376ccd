import { createServer, type Http2Server } from 'node:http2';
import type { HostCertificate } from '@lictor/proxy/internal/testing';
import { decodeMessage, encodeMessage, RESOURCE_TYPES } from '@lictor/xds/internal';
import { typed, typeUrlOf } from '@lictor/xds/internal/testing';

/** A gRPC message has a flag and its length in front. */
const PREFIX_BYTES = 5;

/** A secret discovery service that answers the first request of each stream. */
export function createSdsServer(secrets: Readonly<Record<string, HostCertificate>>): Http2Server {
  return createServer().on('stream', (stream) => {
    let bytes = Buffer.alloc(0);
    const onData = (chunk: Buffer): void => {
      bytes = Buffer.concat([bytes, chunk]);
      if (bytes.length < PREFIX_BYTES || bytes.length < PREFIX_BYTES + bytes.readUInt32BE(1)) return;
      const { resource_names = [] } = decodeMessage('envoy.service.discovery.v3.DiscoveryRequest', bytes.subarray(PREFIX_BYTES));
      const resources = resource_names.map((name) => {
        const { Certificate, PrivateKey } = secrets[name]?.pair ?? {};
        const tls_certificate = { certificate_chain: { inline_string: Certificate }, private_key: { inline_string: PrivateKey } };
        return typed(RESOURCE_TYPES.secrets, { name, tls_certificate });
      });
      const fields = { version_info: '1', nonce: '1', type_url: typeUrlOf(RESOURCE_TYPES.secrets), resources };
      const frame = Buffer.concat([Buffer.alloc(PREFIX_BYTES), encodeMessage('envoy.service.discovery.v3.DiscoveryResponse', fields)]);
      frame.writeUInt32BE(frame.length - PREFIX_BYTES, 1);
      stream.off('data', onData).resume().write(frame);
    };
    stream.on('error', () => undefined).on('data', onData);
    stream.respond({ 'content-type': 'application/grpc' });
  });
}

/** The value of `envoy_extra_static_clusters_json` for the cluster `secrets`. */
export function sdsCluster(port: number): string {
  const endpoint = { address: { socket_address: { address: '127.0.0.1', port_value: port } } };
  const load_assignment = { cluster_name: 'secrets', endpoints: [{ lb_endpoints: [{ endpoint }] }] };
  return JSON.stringify({ name: 'secrets', http2_protocol_options: {}, load_assignment });
}
