import { type GrpcPorts, openGrpcPorts } from '../grpc/ports.ts';
import type { GrpcApiDeps } from './deps.ts';

/** Opens the gRPC ports. The services behind them are loaded for the first connection. */
export function startGrpcApi(deps: GrpcApiDeps): Promise<GrpcPorts> {
  return openGrpcPorts(deps, async () => (await import('./services.ts')).createGrpcServices(deps));
}
