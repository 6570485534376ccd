import type { Writable } from 'node:stream';
import { constants, createGzip } from 'node:zlib';
import type { ApiRequest } from '../request/api-request.ts';
import { acceptsGzip } from './encode-reply.ts';
import { GZIP_TYPE, type HeaderList, type Reply, type StreamWriter } from './reply.ts';
import { writeAndWait } from './write-long.ts';

/** Bytes queued for a slow reader of a stream. Further chunks are dropped. */
const MAX_QUEUED_BYTES = 1024 * 1024;

/**
 * Sends the headers at once and flushes each chunk: a client that waits for the first log line needs the headers before it. For clients
 * that accept gzip, each chunk is compressed and flushed as a block.
 * @param open sends the headers, and returns the stream of the body
 */
export async function sendStream(
  open: (headers: HeaderList) => Writable,
  request: ApiRequest,
  reply: Reply,
  stream: StreamWriter,
): Promise<void> {
  const compress = reply.contentType !== GZIP_TYPE && acceptsGzip(request.header('accept-encoding'));
  const body = open([...reply.headers, ...(compress ? ['Content-Encoding', 'gzip'] : []), 'Content-Type', reply.contentType]);
  const output = compress ? gzipInto(body) : body;
  await stream({
    write: (chunk) => {
      const hasRoom = !output.writableEnded && output.writableLength < MAX_QUEUED_BYTES;
      if (hasRoom) output.write(chunk);
      return hasRoom;
    },
    send: (chunk) => (output.writableEnded ? Promise.resolve() : writeAndWait(output, chunk)),
    signal: request.signal,
  });
  output.end();
}

function gzipInto(body: Writable): Writable {
  const gzip = createGzip({ level: constants.Z_BEST_SPEED, flush: constants.Z_SYNC_FLUSH });
  gzip.on('error', (error) => body.destroy(error));
  gzip.pipe(body).once('close', () => gzip.destroy());
  return gzip;
}
