import { promisify } from 'node:util';
import { constants, gzip, gzipSync } from 'node:zlib';
import { oneAtATime } from '@lictor/base';

/** About one TCP segment: compressing shorter bodies saves nothing. */
export const GZIP_MIN_BYTES = 1_400;
/** Longer bodies are compressed in a worker thread, so that the event loop does not stall. */
const GZIP_SYNC_MAX_BYTES = 16_384;
/** Longer bodies are compressed one after the other, because the Raft log needs the same few threads for its writes. */
const GZIP_PARALLEL_MAX_BYTES = 256 * 1024;

/** True when the header names gzip or `*` with a weight above 0 (RFC 9110 section 12.5.3). */
export function acceptsGzip(header: string | undefined): boolean {
  if (header === undefined) return false;
  if (header === 'gzip') return true;
  let wildcard = false;
  for (const part of header.split(',')) {
    const [coding = '', ...parameters] = part.split(';').map((piece) => piece.trim().toLowerCase());
    if (coding !== 'gzip' && coding !== '*') continue;
    const weight = parameters.find((parameter) => parameter.startsWith('q='));
    const accepted = weight === undefined || Number(weight.slice(2)) > 0;
    if (coding === 'gzip') return accepted;
    wildcard = accepted;
  }
  return wildcard;
}

const inTurn = oneAtATime();
const compressed = new WeakMap<Buffer, Promise<Buffer> | Buffer>();

/** Compresses a body. A body that several answers share is compressed once, by its identity. */
export function gzipBody(body: string | Buffer): Promise<Buffer> | Buffer {
  if (typeof body === 'string') return compress(Buffer.from(body));
  const known = compressed.get(body);
  if (known !== undefined) return known;
  const result = compress(body);
  compressed.set(body, result);
  if (result instanceof Promise) void result.then((bytes) => compressed.set(body, bytes)).catch(() => compressed.delete(body));
  return result;
}

function compress(bytes: Buffer): Promise<Buffer> | Buffer {
  const options = { level: constants.Z_BEST_SPEED };
  if (bytes.length <= GZIP_SYNC_MAX_BYTES) return gzipSync(bytes, options);
  if (bytes.length <= GZIP_PARALLEL_MAX_BYTES) return promisify(gzip)(bytes, options);
  return inTurn(() => promisify(gzip)(bytes, { ...options, chunkSize: GZIP_PARALLEL_MAX_BYTES }));
}
