import { LictorError } from '@lictor/protocol/internal';
import type { GrpcService } from '../grpc/call.ts';
import { unary, watching } from './methods.ts';

/** gRPC's health protocol, for load balancers. A service is serving while the port is open; the empty name stands for all of them. */
export function healthService(serviceNames: () => readonly string[]): GrpcService {
  const isKnown = (service = ''): boolean => service === '' || serviceNames().includes(service);
  return {
    Check: unary('grpc.health.v1.HealthCheck', async ({ service }) => {
      if (!isKnown(service)) throw new LictorError('not-found', 'unknown service');
      return { status: 'SERVING' };
    }),
    Watch: watching('grpc.health.v1.HealthCheck', ({ service }, _call, send) =>
      send({ status: isKnown(service) ? 'SERVING' : 'SERVICE_UNKNOWN' }),
    ),
  };
}
