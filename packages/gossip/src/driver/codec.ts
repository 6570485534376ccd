import { promisify } from 'node:util';
import { deflateRaw, inflateRaw } from 'node:zlib';
import { GossipError, malformed } from '../errors.ts';
import type { Envelope } from '../keyring/envelope.ts';
import type { Message, StreamMessage } from '../swim/index.ts';
import { decodePacket, decodeStreamMessage, encodePacket, encodeStreamMessage, MAX_STREAM_BYTES } from '../wire/index.ts';

/** Smaller messages do not benefit from compression. */
const MIN_BYTES = 512;
/** Member tables shrink to about a twentieth. A much higher ratio means a decompression bomb. */
const MAX_RATIO = 100;

/** Converts messages to bytes on the network and back. */
export class PoolCodec {
  readonly #envelope: Envelope;
  readonly #compress: boolean;

  constructor(envelope: Envelope, compress: boolean) {
    this.#envelope = envelope;
    this.#compress = compress;
  }

  packet(messages: readonly Message[]): Uint8Array {
    return this.#envelope.close(encodePacket(messages));
  }

  /** @throws GossipError `malformed`, `foreign` */
  openPacket(packet: Uint8Array): Message[] {
    const { body, isDeflated, isRefusal } = this.#envelope.open(packet);
    if (isDeflated || isRefusal) throw new GossipError('malformed', 'gossip message: not a datagram');
    return decodePacket(body);
  }

  async stream(message: StreamMessage): Promise<Uint8Array> {
    const body = encodeStreamMessage(message);
    const deflated = this.#compress ? await deflate(body) : undefined;
    return this.#envelope.close(deflated ?? body, deflated !== undefined);
  }

  /** @throws GossipError `malformed`, `foreign` */
  async openStream(frame: Uint8Array): Promise<StreamMessage> {
    const { body, isDeflated, isRefusal } = this.#envelope.open(frame);
    if (isRefusal) throw new GossipError('foreign', PEER_CANNOT_READ);
    return decodeStreamMessage(isDeflated ? await inflate(body, MAX_STREAM_BYTES) : body);
  }

  refusal(): Uint8Array {
    return this.#envelope.refusal();
  }
}

const PEER_CANNOT_READ =
  'the peer cannot decrypt what this member sends: it has another gossip encryption key, or none, or another label (compare `keyring -list` on both)';

/** Compresses on the thread pool. Returns undefined if this saves nothing, or more than a reader believes. */
async function deflate(bytes: Uint8Array): Promise<Uint8Array | undefined> {
  if (bytes.length < MIN_BYTES) return undefined;
  const deflated = await promisify(deflateRaw)(bytes);
  return deflated.length < bytes.length && bytes.length <= MAX_RATIO * deflated.length ? deflated : undefined;
}

/** Stops at `maxBytes` or at the maximum ratio. @throws GossipError `malformed` */
async function inflate(bytes: Uint8Array, maxBytes: number): Promise<Uint8Array> {
  try {
    return await promisify(inflateRaw)(bytes, { maxOutputLength: Math.min(maxBytes, MAX_RATIO * bytes.length) });
  } catch {
    throw malformed('cannot be decompressed');
  }
}
