import { status } from '@grpc/grpc-js';
import { describeProtoFile, protoPathOf } from '@lictor/xds/internal';
import type { GrpcService } from '../grpc/call.ts';
import { conversing } from './methods.ts';

/** Server reflection, for tools such as grpcurl. Its two versions have the same messages. Clients ask for a file's imports themselves. */
export function reflectionService(serviceNames: () => readonly string[]): GrpcService {
  return {
    ServerReflectionInfo: conversing('grpc.reflection.v1.ServerReflection', async (original_request) => {
      const { list_services, file_by_filename, file_containing_symbol = '' } = original_request;
      if (list_services !== undefined)
        return { original_request, list_services_response: { service: serviceNames().map((name) => ({ name })) } };
      const file = describeProtoFile(file_by_filename ?? protoPathOf(file_containing_symbol));
      if (file === undefined) return { original_request, error_response: { error_code: status.NOT_FOUND, error_message: 'not found' } };
      return { original_request, file_descriptor_response: { file_descriptor_proto: [file] } };
    }),
  };
}
