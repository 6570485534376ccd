import { shuffled } from '@lictor/base';
import type { SliceQueue } from '@lictor/base/system';
import { catalogProxyOf, isTokenNotFound, representedBy } from '@lictor/mesh/internal';
import { type CaRoots, LictorError, NO_TOKEN, Secret } from '@lictor/protocol/internal';
import { accessLogsOf, type ProtoMessage } from '@lictor/xds/internal';
import { handleMessage } from '../dns/handler.ts';
import type { GrpcService } from '../grpc/call.ts';
import type { LeaderGuard } from '../grpc/leader-guard.ts';
import { UnauthenticatedError } from '../grpc/status.ts';
import type { GrpcApiDeps } from './deps.ts';
import type { LiveServers } from './live-servers.ts';
import { refuseTenancy, requireToken, serverStreaming, unary } from './methods.ts';

const FEATURES = [
  { feature_name: 'DATAPLANE_FEATURES_WATCH_SERVERS', supported: true },
  { feature_name: 'DATAPLANE_FEATURES_EDGE_CERTIFICATE_MANAGEMENT', supported: true },
  { feature_name: 'DATAPLANE_FEATURES_ENVOY_BOOTSTRAP_CONFIGURATION', supported: true },
  { feature_name: 'DATAPLANE_FEATURES_FIPS', supported: false },
] as const;

/** The exchange of an identity from an auth method for a token. */
export function aclService({ server }: GrpcApiDeps): GrpcService {
  return {
    Login: unary('hashicorp.consul.acl.Login', async (request) => {
      refuseTenancy(request);
      const { auth_method: AuthMethod = '', bearer_token: BearerToken = '', meta: Meta = {}, datacenter = '' } = request;
      const { value } = await server
        .call('ACL.Login', { AuthMethod, BearerToken, Meta }, { token: NO_TOKEN, datacenter })
        .catch((thrown: unknown) => {
          const error = LictorError.from(thrown);
          throw error.code === 'rejected' ? new UnauthenticatedError(error.message) : error;
        });
      return { token: { accessor_id: value.AccessorID, secret_id: value.SecretID } };
    }),
    Logout: unary('hashicorp.consul.acl.Logout', async ({ token = '', datacenter = '' }) => {
      if (token === '') throw new LictorError('invalid-argument', 'token is required');
      await server.call('ACL.Logout', {}, { token: new Secret(token), datacenter }).catch((error: unknown) => {
        // A repeated logout succeeds, because the token is already deleted.
        if (!isTokenNotFound(error)) throw error;
      });
      return {};
    }),
  };
}

/** Serves CA roots and signs leaves for proxies that make their own keys. */
export function connectCaService({ server, cache, permissions }: GrpcApiDeps): GrpcService {
  return {
    WatchRoots: serverStreaming('hashicorp.consul.connectca.WatchRoots', async (_request, call, send) => {
      await requireToken(call, permissions);
      let sent: CaRoots | undefined;
      // Roots are the same for every token, so all calls share one entry.
      cache.watch('ConnectCA.Roots', {}, { token: NO_TOKEN, signal: call.signal }, async ({ value, error }) => {
        if (value === undefined) call.fail(error);
        else if (value !== sent) await send(rootsMessage((sent = value)));
      });
    }),
    Sign: unary('hashicorp.consul.connectca.Sign', async ({ csr = '' }, { token, signal }) => {
      if (csr === '') throw new LictorError('invalid-argument', 'CSR is required');
      return { cert_pem: (await server.call('ConnectCA.Sign', { csr }, { token, signal })).value.CertPEM };
    }),
  };
}

function rootsMessage({ ActiveRootID, TrustDomain, Roots }: CaRoots): ProtoMessage<'hashicorp.consul.connectca.WatchRootsResponse'> {
  const roots = Roots.map((root) => ({
    id: root.ID,
    name: root.Name,
    serial_number: root.SerialNumber,
    signing_key_id: root.SigningKeyID,
    root_cert: root.RootCert,
    intermediate_certs: root.IntermediateCerts ?? [],
    active: root.Active,
    rotated_out_at: root.RotatedOutAt || undefined,
  }));
  return { active_root_id: ActiveRootID, trust_domain: TrustDomain, roots };
}

/** Tells a dataplane the server's features, and the parameters for Envoy's bootstrap. */
export function dataplaneService({ server, permissions, config }: GrpcApiDeps): GrpcService {
  return {
    GetSupportedDataplaneFeatures: unary('hashicorp.consul.dataplane.GetSupportedDataplaneFeatures', async (_request, call) => {
      await requireToken(call, permissions);
      return { supported_dataplane_features: FEATURES };
    }),
    GetEnvoyBootstrapParams: unary('hashicorp.consul.dataplane.GetEnvoyBootstrapParams', async (request, { token, signal }) => {
      refuseTenancy(request);
      const query = { node: request.node_id ?? request.node_name ?? '', serviceId: request.service_id ?? request.proxy_id ?? '' };
      if (query.node === '' || query.serviceId === '')
        throw new LictorError('invalid-argument', "the node's name or ID and the proxy's ID are required");
      const { value } = await server.call('Catalog.NodeServices', { ...query, mergeCentralConfig: true }, { token, signal });
      const { node, proxy } = catalogProxyOf(value, query.serviceId);
      return {
        service: representedBy(proxy),
        identity: representedBy(proxy),
        namespace: 'default',
        partition: 'default',
        datacenter: config().datacenter,
        node_name: node.Node,
        config: proxy.Proxy.Config ?? {},
        access_logs: accessLogsOf(proxy.Proxy.AccessLogs)?.map((log) => JSON.stringify(log)),
      };
    }),
  };
}

/** The resolver of the DNS port, with the caller's token. */
export function dnsService(deps: GrpcApiDeps): GrpcService {
  return {
    Query: unary('hashicorp.consul.dns.Query', async ({ msg = '', protocol }, { token, peer }) => {
      if (protocol !== 'PROTOCOL_TCP' && protocol !== 'PROTOCOL_UDP')
        throw new LictorError('invalid-argument', 'protocol must be TCP or UDP');
      const transport = protocol === 'PROTOCOL_TCP' ? 'tcp' : 'udp';
      const answer = await handleMessage({ ...deps, token: () => token }, { message: Buffer.from(msg, 'base64'), transport, peer });
      if (answer === undefined) throw new LictorError('invalid-argument', 'msg is not a DNS query');
      return { msg: answer.toString('base64') };
    }),
  };
}

/** Streams the live servers to dataplanes. The order is random, because a dataplane connects to the first one. */
export function serverDiscoveryService(
  { permissions, random }: GrpcApiDeps,
  live: LiveServers,
  slices: SliceQueue,
  leaderGuard?: LeaderGuard,
): GrpcService {
  return {
    WatchServers: serverStreaming('hashicorp.consul.serverdiscovery.WatchServers', async ({ wan }, call, send) => {
      await requireToken(call, permissions);
      leaderGuard?.add(call);
      live.watch(call.signal, async (found) => {
        await slices.turn();
        const servers = found.map(({ id, version, address, wanAddress }) => ({ id, version, address: wan ? wanAddress : address }));
        await send({ servers: shuffled(servers, random) });
      });
    }),
  };
}
