import { isIP } from 'node:net';
import type { Random } from '@lictor/base';
import type { HttpRequest } from './exchange.ts';
import { getHeader, setHeader } from './headers.ts';

const UUID_BYTES = 16;
const UUID_LENGTH = 36;
/** Where the two digits of each byte stand in the text of a UUID. */
const UUID_POSITIONS = [0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34];
const HEX_DIGITS = Buffer.from('0123456789abcdef');
/** One call for random bytes costs more than formatting an id, so ids are generated in batches. */
const BATCH_SIZE = 128;

/** Makes random UUIDs (RFC 9562, version 4). */
export class RequestIds {
  readonly #random: Random;
  #batch = Buffer.alloc(0);
  #usedLength = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  next(): string {
    if (this.#usedLength === this.#batch.length) this.#fill();
    const start = this.#usedLength;
    this.#usedLength += UUID_LENGTH;
    return this.#batch.toString('latin1', start, this.#usedLength);
  }

  #fill(): void {
    const bytes = this.#random.bytes(BATCH_SIZE * UUID_BYTES);
    if (this.#batch.length === 0) this.#batch = Buffer.alloc(BATCH_SIZE * UUID_LENGTH, '-');
    for (let id = 0; id < BATCH_SIZE; id++) {
      for (let at = 0; at < UUID_BYTES; at++) {
        let byte = bytes[id * UUID_BYTES + at]!;
        // These bits name the version and the variant.
        if (at === 6) byte = (byte & 0x0f) | 0x40;
        if (at === 8) byte = (byte & 0x3f) | 0x80;
        const position = id * UUID_LENGTH + UUID_POSITIONS[at]!;
        this.#batch[position] = HEX_DIGITS[byte >> 4]!;
        this.#batch[position + 1] = HEX_DIGITS[byte & 0x0f]!;
      }
    }
    this.#usedLength = 0;
  }
}

/** Adds `x-request-id` and `x-forwarded-proto` to a request that lacks them, as Envoy does. */
export function completeHeaders({ headers }: HttpRequest, scheme: 'http' | 'https', ids: RequestIds): undefined {
  if (getHeader(headers, 'x-forwarded-proto') === undefined) headers.push('x-forwarded-proto', scheme);
  const id = getHeader(headers, 'x-request-id');
  if (id === undefined) headers.push('x-request-id', ids.next());
  else if (id === '') setHeader(headers, 'x-request-id', ids.next());
}

/**
 * Notes the last address in `x-forwarded-for` as the client's. Hash policies and format variables then use it instead of the caller's
 * address.
 */
export function trustForwardedFor({ headers, notes }: HttpRequest): undefined {
  let list: string | undefined;
  for (let at = 0; at < headers.length; at += 2) if (headers[at] === 'x-forwarded-for') list = headers[at + 1];
  const address = list?.slice(list.lastIndexOf(',') + 1).trim();
  if (address !== undefined && isIP(address) !== 0) notes.forwardedFor = address;
}
