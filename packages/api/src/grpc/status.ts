import { status } from '@grpc/grpc-js';
import { isTokenNotFound } from '@lictor/mesh/internal';
import { type ErrorCode, LictorError } from '@lictor/protocol/internal';

const STATUS: Readonly<Record<ErrorCode, status>> = {
  'invalid-argument': status.INVALID_ARGUMENT,
  'acl-disabled': status.FAILED_PRECONDITION,
  'permission-denied': status.PERMISSION_DENIED,
  'not-found': status.NOT_FOUND,
  'method-not-allowed': status.UNIMPLEMENTED,
  conflict: status.ABORTED,
  // RESOURCE_EXHAUSTED would send a dataplane to the next server with the same request.
  'too-large': status.INVALID_ARGUMENT,
  'rate-limited': status.RESOURCE_EXHAUSTED,
  rejected: status.FAILED_PRECONDITION,
  'no-leader': status.UNAVAILABLE,
  'no-path-to-datacenter': status.UNAVAILABLE,
  'outcome-unknown': status.UNKNOWN,
  unavailable: status.UNAVAILABLE,
  'deadline-exceeded': status.DEADLINE_EXCEEDED,
  cancelled: status.CANCELLED,
  internal: status.INTERNAL,
};

/** Limits the error text, which travels in a header and may quote the request. */
const MAX_DETAILS_LENGTH = 1_024;

/** An error for a caller without valid credentials. gRPC distinguishes it from a missing permission, while HTTP has one status for both. */
export class UnauthenticatedError extends LictorError {
  constructor(message: string) {
    super('permission-denied', message);
  }
}

export function grpcStatusOf(error: LictorError): { readonly code: status; readonly details: string } {
  const { code, message } = error;
  if (code === 'internal') return { code: status.INTERNAL, details: 'internal error' };
  const isUnknown = error instanceof UnauthenticatedError || isTokenNotFound(error);
  return { code: isUnknown ? status.UNAUTHENTICATED : STATUS[code], details: message.slice(0, MAX_DETAILS_LENGTH).toWellFormed() };
}
