import * as dnsPacket from 'dns-packet';
import { type ClientSubnet, type DnsRequest, ECHOED_FLAGS } from './record.ts';

/** The longest request. A query with a name, EDNS and a cookie is far shorter. */
const MAX_REQUEST_BYTES = 4096;
const MAX_NAME_LENGTH = 253;
const HEADER_BYTES = 12;
const OPTION_CLIENT_SUBNET = 8;

export type Decoded =
  | { readonly kind: 'request'; readonly request: DnsRequest }
  /** A message that is not a valid query. It gets an error code, or no answer at all when `id` is undefined. */
  | { readonly kind: 'malformed'; readonly id: number | undefined; readonly echoedFlags: number; readonly notImplemented: boolean };

/** Decodes a request. It never throws. */
export function decodeRequest(bytes: Buffer): Decoded {
  const id = bytes.length >= HEADER_BYTES ? bytes.readUInt16BE(0) : undefined;
  const flags = id === undefined ? 0 : bytes.readUInt16BE(2);
  const malformed = { kind: 'malformed', id, echoedFlags: flags & ECHOED_FLAGS, notImplemented: false } as const;
  if (id === undefined || bytes.length > MAX_REQUEST_BYTES) return { ...malformed, id: undefined };
  // Responses are never answered: otherwise two servers could send messages to each other without end.
  if ((flags & 0x8000) !== 0) return { ...malformed, id: undefined };
  if (((flags >> 11) & 0xf) !== 0) return { ...malformed, notImplemented: true };
  if (bytes.readUInt16BE(4) !== 1) return malformed;
  try {
    return read(bytes, id, flags) ?? malformed;
  } catch {
    return malformed;
  }
}

function read(bytes: Buffer, id: number, flags: number): Decoded | undefined {
  const packet = dnsPacket.decode(bytes);
  const question = packet.questions?.[0];
  if (question === undefined || question.name.length > MAX_NAME_LENGTH) return undefined;
  const asked = readQuestion(bytes);
  if (asked === undefined) return undefined;
  const opt = packet.additionals?.find((record) => record.type === 'OPT');
  const request = { id, echoedFlags: flags & ECHOED_FLAGS, question: { name: question.name, ...asked } };
  if (opt?.type !== 'OPT') return { kind: 'request', request };
  const subnet = readSubnet(opt.options);
  const edns = subnet === undefined ? { udpSize: opt.udpPayloadSize } : { udpSize: opt.udpPayloadSize, subnet };
  return { kind: 'request', request: { ...request, edns } };
}

/** Reads the question's numbers and bytes, which the decoder converts to text. */
function readQuestion(bytes: Buffer): { type: number; class: number; encodedName: Uint8Array } | undefined {
  let offset = HEADER_BYTES;
  for (let length = bytes.readUInt8(offset); length !== 0; length = bytes.readUInt8(offset)) {
    // The first name of a message cannot contain a pointer.
    if (length >= 0x40) return undefined;
    offset += length + 1;
  }
  // A request may be cached, so it gets copies instead of parts of the buffer in which it has arrived.
  const encodedName = new Uint8Array(bytes.subarray(HEADER_BYTES, offset + 1));
  return { type: bytes.readUInt16BE(offset + 1), class: bytes.readUInt16BE(offset + 3), encodedName };
}

/** Reads the client subnet: family, source prefix, scope prefix, and the octets of the prefix (RFC 7871 section 6). */
function readSubnet(options: readonly { readonly data?: Buffer | undefined }[]): ClientSubnet | undefined {
  for (const option of options) {
    if ((option as { readonly code?: unknown }).code !== OPTION_CLIENT_SUBNET || option.data === undefined || option.data.length < 4)
      continue;
    const sourcePrefix = option.data.readUInt8(2);
    const address = new Uint8Array(option.data.subarray(4));
    if (address.length !== Math.ceil(sourcePrefix / 8)) return undefined;
    return { family: option.data.readUInt16BE(0), sourcePrefix, address };
  }
  return undefined;
}
