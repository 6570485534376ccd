import { buildResources, loadProtoType } from '@lictor/xds';
import type { ConnectionServer } from '../grpc/ports.ts';
import { GrpcServer } from '../grpc/server.ts';
import { TimeSlices } from '../grpc/time-slices.ts';
import { createAdsService } from '../xds/service.ts';
import type { GrpcApiDeps } from './deps.ts';

/** All services of the gRPC ports. */
export async function createGrpcServices(deps: GrpcApiDeps): Promise<ConnectionServer> {
  const slices = new TimeSlices(deps.clock);
  const services = createAdsService({ ...deps, slices, buildResources, logger: deps.logger.named('xds') });
  for (const name of Object.keys(services)) await slices.run(loadProtoType(name));
  return new GrpcServer(services, deps.config().grpc, { ...deps, slices });
}
