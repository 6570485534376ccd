import { PkiError, type PkiErrorCode } from '@lictor/pki/internal';
import { type ErrorCode, LictorError } from '@lictor/protocol/internal';

const CODES: Readonly<Partial<Record<PkiErrorCode, ErrorCode>>> = {
  'invalid-csr': 'invalid-argument',
  'invalid-spiffe-id': 'invalid-argument',
  'not-initialized': 'unavailable',
  'rate-limited': 'rate-limited',
};

/** The error of a CA provider for API clients. Errors that the client did not cause become `rejected`, which Consul answers with status 500. */
export function fromPkiError(thrown: unknown, prefix = ''): LictorError {
  if (!(thrown instanceof PkiError)) return LictorError.from(thrown);
  return new LictorError(CODES[thrown.code] ?? 'rejected', prefix + thrown.message, { cause: thrown });
}
