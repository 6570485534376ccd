import { SliceQueue } from '@lictor/base/system';
import { LictorError, NO_RESOURCE_API, PROXY_SERVICE } from '@lictor/protocol/internal';
import { ACCESS_LOG_SERVICE, ADS_SERVICE, loadProtoType } from '@lictor/xds/internal';
import type { GrpcMethod, GrpcServices } from '../grpc/call.ts';
import { LeaderGuard } from '../grpc/leader-guard.ts';
import type { ConnectionServer } from '../grpc/ports.ts';
import { GrpcServer } from '../grpc/server.ts';
import { AccessLogService } from '../xds/access-logs.ts';
import { StreamAdmission } from '../xds/admission.ts';
import { AdsService } from '../xds/service.ts';
import { aclService, connectCaService, dataplaneService, dnsService, serverDiscoveryService } from './consul-services.ts';
import type { GrpcApiDeps } from './deps.ts';
import { LiveServers } from './live-servers.ts';
import { proxyService } from './proxy.ts';
import { healthService, reflectionService } from './standard-services.ts';

/** Consul's agents call these internal services to serve an HTTP route. Their messages are not published, so the error names that route. */
const HTTP_ONLY_SERVICES: GrpcServices = {
  'hashicorp.consul.internal.configentry.ConfigEntryService': { GetResolvedExportedServices: referTo('GET /v1/exported-services') },
  'hashicorp.consul.internal.operator.OperatorService': { TransferLeader: referTo('POST /v1/operator/raft/transfer-leader') },
};

const RESOURCE_METHODS = ['Read', 'Write', 'WriteStatus', 'List', 'ListByOwner', 'Delete', 'WatchList', 'MutateAndValidate'];
const ABSENT_SERVICES: GrpcServices = {
  'hashicorp.consul.resource.ResourceService': Object.fromEntries(RESOURCE_METHODS.map((name) => [name, unimplemented(NO_RESOURCE_API)])),
};

/** All services of the gRPC ports. */
export async function createGrpcServices(deps: GrpcApiDeps): Promise<ConnectionServer> {
  const config = deps.config();
  // One change can wake thousands of streams, and the large configuration of a gateway must not delay the updates of sidecars.
  const slices = new SliceQueue(deps.clock, { isRoundRobin: true });
  const servers = config.server ? new LiveServers(deps) : undefined;
  const leaderGuard = deps.leader && new LeaderGuard(deps.leader, deps.clock, slices);
  const accessLogs = new AccessLogService({ ...deps, slices });
  const admissionDeps = { ...deps, leaderGuard, countServers: () => servers?.current.length ?? 0 };
  const admission = new StreamAdmission(admissionDeps);
  const ads = new AdsService({ ...admissionDeps, slices, admission, accessLogs, logger: deps.logger.named('xds') });
  const names = (): readonly string[] => Object.keys(services);
  const services: GrpcServices = {
    [ADS_SERVICE]: {
      DeltaAggregatedResources: (call) => ads.serve(call, 'delta'),
      StreamAggregatedResources: (call) => ads.serve(call, 'sotw'),
    },
    'grpc.health.v1.Health': healthService(names),
    [ACCESS_LOG_SERVICE]: { StreamAccessLogs: (call) => accessLogs.serve(call) },
    'grpc.reflection.v1.ServerReflection': reflectionService(names),
    'grpc.reflection.v1alpha.ServerReflection': reflectionService(names),
    'hashicorp.consul.dns.DNSService': dnsService(deps),
    ...(servers !== undefined && {
      'hashicorp.consul.acl.ACLService': aclService(deps),
      'hashicorp.consul.connectca.ConnectCAService': connectCaService(deps),
      'hashicorp.consul.dataplane.DataplaneService': dataplaneService(deps),
      'hashicorp.consul.serverdiscovery.ServerDiscoveryService': serverDiscoveryService(deps, servers, slices, leaderGuard),
    }),
  };
  for (const name of names()) await slices.run(loadProtoType(name));
  // Reflection cannot describe this service, because its messages are JSON.
  const own = servers && { [PROXY_SERVICE]: proxyService({ ...deps, admission, slices }) };
  return new GrpcServer({ ...services, ...own, ...HTTP_ONLY_SERVICES, ...ABSENT_SERVICES }, config.grpc, { ...deps, slices });
}

function referTo(route: string): GrpcMethod {
  return unimplemented(`this method is not served by gRPC: use ${route}`);
}

function unimplemented(message: string): GrpcMethod {
  return () => Promise.reject(new LictorError('method-not-allowed', message));
}
