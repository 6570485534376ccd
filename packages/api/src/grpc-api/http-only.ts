import { LictorError } from '@lictor/protocol';
import type { GrpcMethod, GrpcServices } from '../grpc/call.ts';

/** Consul's own agents make these calls for an HTTP route. Their messages are not published, so the caller is sent to that route. */
export const HTTP_ONLY_SERVICES: GrpcServices = {
  'hashicorp.consul.internal.configentry.ConfigEntryService': { GetResolvedExportedServices: referTo('GET /v1/exported-services') },
  'hashicorp.consul.internal.operator.OperatorService': { TransferLeader: referTo('POST /v1/operator/raft/transfer-leader') },
};

function referTo(route: string): GrpcMethod {
  return () => Promise.reject(new LictorError('method-not-allowed', `this method is not served by gRPC: use ${route}`));
}
