import { IncomingMessage } from 'node:http';
import { freeBytes } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import type { RequestMessage } from '../exchange.ts';

/** More chunks than these are joined, because each costs hundreds of bytes, however short it is. */
const MAX_CHUNKS = 4096;

/**
 * Reads a whole body and enforces the limit while it streams: a Content-Length may be missing or wrong (CVE-2025-11374).
 * @throws LictorError `too-large` as soon as the limit is exceeded; the connection cannot be reused then
 */
export function readBody(
  message: RequestMessage,
  limitBytes: number,
  tooLarge = (_sizeBytes: number | undefined) => `Request body too large, max size: ${limitBytes} bytes.`,
): Promise<Buffer> {
  const announced = announcedLength(message);
  if (announced !== undefined && announced > limitBytes) {
    return Promise.reject(new LictorError('too-large', tooLarge(announced)));
  }
  if ('body' in message) return Promise.resolve(message.body);
  if (message.readableEnded) return Promise.resolve(Buffer.alloc(0));
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let sizeBytes = 0;
    const settle = (act: () => void): void => {
      message.off('data', onData);
      message.off('end', onEnd);
      message.off('error', onBroken);
      message.off('close', onBroken);
      act();
    };
    const onData = (chunk: Buffer): void => {
      sizeBytes += chunk.length;
      if (sizeBytes > limitBytes) {
        settle(() => reject(new LictorError('too-large', tooLarge(announced))));
        return;
      }
      if (chunks.push(chunk) > MAX_CHUNKS) chunks.push(joinChunks(chunks.splice(0), message));
    };
    const onEnd = (): void => settle(() => resolve(joinChunks(chunks, message)));
    const onBroken = (): void => settle(() => reject(new LictorError('cancelled', 'request body was cut off')));
    // The client may have left while the request waited for admission or for its token.
    if (message.destroyed) onBroken();
    else message.on('data', onData).on('end', onEnd).on('error', onBroken).on('close', onBroken);
  });
}

function joinChunks(chunks: readonly Buffer[], message: RequestMessage): Buffer {
  if (chunks.length === 1 && chunks[0] !== undefined) return chunks[0];
  const body = Buffer.concat(chunks);
  // Node's parser of HTTP/1 copies each chunk into a new buffer, and keeps no reference to it.
  if (message instanceof IncomingMessage) for (const chunk of chunks) freeBytes(chunk);
  return body;
}

/** Undefined when the body's length is unknown; 0 when there is none. */
export function announcedLength(message: RequestMessage): number | undefined {
  const header = message.headers['content-length'];
  if (header !== undefined) return Number(header);
  return 'allowLongUpload' in message || message.headers['transfer-encoding'] !== undefined ? undefined : 0;
}
