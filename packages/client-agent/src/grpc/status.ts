import { status } from '@grpc/grpc-js';
import { type ErrorCode, LictorError } from '@lictor/protocol';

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

/** The text travels in a header, and may quote the request. */
const MAX_DETAILS_LENGTH = 1_024;

/** gRPC tells a caller without a usable token from one that lacks a right. Errors have one code for both, and this text for the first. */
const NO_SUCH_TOKEN = 'ACL not found';

export function unauthenticated(reason: string): LictorError {
  return new LictorError('permission-denied', `${reason}: ${NO_SUCH_TOKEN}`);
}

export function grpcStatusOf({ code, message }: LictorError): { readonly code: status; readonly details: string } {
  if (code === 'internal') return { code: status.INTERNAL, details: 'internal error' };
  const isUnknownToken = code === 'permission-denied' && message.endsWith(NO_SUCH_TOKEN);
  return { code: isUnknownToken ? status.UNAUTHENTICATED : STATUS[code], details: message.slice(0, MAX_DETAILS_LENGTH).toWellFormed() };
}
