/** UNKNOWN, DEADLINE_EXCEEDED, UNIMPLEMENTED, INTERNAL, UNAVAILABLE and DATA_LOSS, which stand for statuses from 500 on. */
const GRPC_FAILURES: ReadonlySet<string> = new Set(['2', '4', '12', '13', '14', '15']);

/** Whether a response counts as an error of the service, and not of its caller. */
export function isFailedResponse(status: number, grpcStatus?: string): boolean {
  return status >= 500 || (grpcStatus !== undefined && GRPC_FAILURES.has(grpcStatus));
}
