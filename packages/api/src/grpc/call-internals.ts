import { Readable } from 'node:stream';
import * as grpc from '@grpc/grpc-js';
import { LictorError } from '@lictor/protocol/internal';

/** The private fields of a call of grpc-js. The limits on callers need them, because grpc-js has no options for those limits. */
export interface CallInternals {
  readonly stream: Readable;
  readonly metadata: grpc.Metadata;
  /** The compression of the request's messages; `identity` for none. */
  readonly incomingEncoding: string;
  readonly decoder: {
    readPartialMessage: unknown[];
    readCompressFlag: Buffer;
    readonly readMessageRemaining: number;
  };
}

type Fields = Readonly<Record<string, unknown>>;

/**
 * Checks that a call has the private fields, so that no call is served without limits after grpc-js has renamed one.
 * @throws LictorError `internal` naming the field
 */
export function assertCallInternals(call: object): asserts call is CallInternals {
  const { stream, metadata, incomingEncoding, decoder } = call as Fields;
  const { readPartialMessage, readCompressFlag, readMessageRemaining } = (decoder ?? {}) as Fields;
  const isPresent = {
    stream: stream instanceof Readable,
    metadata: metadata instanceof grpc.Metadata,
    incomingEncoding: typeof incomingEncoding === 'string',
    'decoder.readPartialMessage': Array.isArray(readPartialMessage),
    'decoder.readCompressFlag': Buffer.isBuffer(readCompressFlag),
    'decoder.readMessageRemaining': typeof readMessageRemaining === 'number',
  };
  const [missing] = Object.entries(isPresent).find(([, isFound]) => !isFound) ?? [];
  if (missing === undefined) return;
  throw new LictorError(
    'internal',
    `the limits on gRPC calls need the field ${missing}, which this version of @grpc/grpc-js does not have`,
  );
}
