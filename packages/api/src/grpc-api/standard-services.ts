import { status } from '@grpc/grpc-js';
import { LictorError } from '@lictor/protocol/internal';
import { describeProtoFile, protoPathOf } from '@lictor/xds/internal';
import type { GrpcService } from '../grpc/call.ts';
import { bidiStreaming, serverStreaming, unary } from './methods.ts';

/** gRPC's health protocol, for load balancers. A service is serving while the port is open; the empty name stands for all of them. */
export function healthService(serviceNames: () => readonly string[]): GrpcService {
  const isKnown = (service = ''): boolean => service === '' || serviceNames().includes(service);
  return {
    Check: unary('grpc.health.v1.HealthCheck', async ({ service }) => {
      if (!isKnown(service)) throw new LictorError('not-found', 'unknown service');
      return { status: 'SERVING' };
    }),
    Watch: serverStreaming('grpc.health.v1.HealthCheck', ({ service }, _call, send) =>
      send({ status: isKnown(service) ? 'SERVING' : 'SERVICE_UNKNOWN' }),
    ),
  };
}

/** Server reflection, for tools such as grpcurl. Its two versions have the same messages. Clients ask for a file's imports themselves. */
export function reflectionService(serviceNames: () => readonly string[]): GrpcService {
  return {
    ServerReflectionInfo: bidiStreaming('grpc.reflection.v1.ServerReflection', async (original_request) => {
      const { list_services, file_by_filename, file_containing_symbol = '' } = original_request;
      if (list_services !== undefined)
        return { original_request, list_services_response: { service: serviceNames().map((name) => ({ name })) } };
      const file = describeProtoFile(file_by_filename ?? protoPathOf(file_containing_symbol));
      if (file === undefined) return { original_request, error_response: { error_code: status.NOT_FOUND, error_message: 'not found' } };
      return { original_request, file_descriptor_response: { file_descriptor_proto: [file] } };
    }),
  };
}
