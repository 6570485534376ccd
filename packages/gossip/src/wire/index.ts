export { isAddress } from './address.ts';
export * from './limits.ts';
export { decodeMessage, decodeStreamMessage, encodeMessage, encodeStreamMessage } from './message-codec.ts';
export { decodePacket, encodePacket, PACKET_HEAD_BYTES, sizeOfPart } from './packet.ts';
