import { LictorError } from '@lictor/protocol/internal';

/** The error of an invalid request, which is answered with 400. */
export function badRequest(message: string): LictorError {
  return new LictorError('invalid-argument', message);
}

/** An error whose answer carries further headers. */
export class ReplyHeadersError extends LictorError {
  readonly headers: readonly string[];

  constructor(error: LictorError, headers: readonly string[]) {
    super(error.code, error.message, { cause: error });
    this.headers = headers;
  }
}
