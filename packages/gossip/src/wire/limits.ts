/** Limits on what a peer may send. */
export const MAX_NAME_BYTES = 128;
export const MAX_ID_BYTES = 64;
export const MAX_ADDRESS_BYTES = 56;
export const MAX_TAGS = 64;
/** All names and values of a member's tags together. */
export const MAX_TAGS_BYTES = 512;
export const MAX_LABEL_BYTES = 255;
export const MAX_REASON_BYTES = 1024;
export const MAX_ACK_PAYLOAD_BYTES = 256;
/** An application message in a datagram. */
export const MAX_APP_BYTES = 2048;
/** The application data in a push/pull. */
export const MAX_APP_STATE_BYTES = 4 * 1024 * 1024;
export const MAX_RECORDS = 65_536;
export const MAX_PARTS = 255;
/** A whole datagram; IPv4 allows no more. */
export const MAX_PACKET_BYTES = 65_507;
/** A whole push/pull, both compressed and decompressed. */
export const MAX_STREAM_BYTES = 20 * 1024 * 1024;
/** The highest accepted incarnation. It is far below 2^53, so that a suspected member can always refute with a higher one. */
export const MAX_INCARNATION = 2 ** 48;
