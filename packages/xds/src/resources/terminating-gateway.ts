import { mapInSteps, type Steps } from '@lictor/base';
import { usesHttp2 } from '@lictor/mesh/internal';
import type { TerminatedService } from '@lictor/protocol/internal';
import { type FilterChain, namedConfig, type TransportSocket } from '../proto/index.ts';
import { protocolOptions } from './clusters.ts';
import { inboundChain } from './inbound.ts';
import { maybeDuration, type ResourceSet } from './resource-set.ts';
import { hashPolicies } from './routes.ts';
import { envoyServerIdentity } from './server-identity.ts';
import { addSniListeners, addTargetCluster } from './sni-gateway.ts';
import { tlsParameters, UPSTREAM_TLS } from './tls.ts';

/** A terminating gateway acts as the sidecar of each of its services, and chooses the service by the TLS server name. */
export function addTerminatingGateway(set: ResourceSet): Steps {
  const chains = () => mapInSteps(set.snapshot.Gateway?.Terminated ?? [], (service) => terminatingChain(set, service));
  return addSniListeners(set, 'terminating_gateway', chains, { traffic_direction: 'INBOUND' });
}

function terminatingChain(set: ResourceSet, service: TerminatedService): FilterChain {
  const { ServerName, Service, Leaf: leaf, Inbound: inbound, Link, LoadBalancer, RequestTimeoutMs } = service;
  const cluster = addTargetCluster(set, service, { transport_socket: originatedTls(set, service), ...protocolOptions(inbound.Protocol) });
  const action = {
    auto_host_rewrite: Link.AutoHostRewrite,
    hash_policy: hashPolicies(LoadBalancer),
    timeout: maybeDuration(RequestTimeoutMs),
  };
  const statPrefix = `upstream.${Service}.default.default.${set.snapshot.Datacenter}`;
  return {
    filter_chain_match: { server_names: [ServerName] },
    ...inboundChain(set, { service: Service, leaf, inbound, statPrefix, cluster, action }),
  };
}

function originatedTls(
  set: ResourceSet,
  { Service, Inbound, Link: { CAFile, CertFile, KeyFile, SNI } }: TerminatedService,
): TransportSocket | undefined {
  if (CAFile === undefined) return undefined;
  if (SNI === undefined) set.warn(`${Service} has no SNI, so any certificate from its CAFile passes for it`);
  const identity = SNI === undefined ? undefined : envoyServerIdentity(SNI);
  return namedConfig('tls', UPSTREAM_TLS, {
    sni: identity?.sni,
    common_tls_context: {
      tls_params: tlsParameters(),
      alpn_protocols: usesHttp2(Inbound.Protocol) ? ['h2'] : undefined,
      tls_certificates:
        CertFile === undefined ? undefined : [{ certificate_chain: { filename: CertFile }, private_key: { filename: KeyFile } }],
      validation_context: {
        trusted_ca: { filename: CAFile },
        match_typed_subject_alt_names: identity?.match_typed_subject_alt_names ?? [],
      },
    },
  });
}
