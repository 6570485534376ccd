/** A peer is another administrative domain, so all that it controls has a limit. docs/reference/peering.md lists them. */
const KIB = 1024;

export const MAX_MESSAGE_BYTES = 1024 * KIB;
export const MAX_MESSAGE_VALUES = 20_000;
/** The limit of msgpack values in a stream's first message. It is low because the sender has not authenticated yet. */
export const MAX_HANDSHAKE_VALUES = 64;
/** A peer that exceeds these rates is read more slowly. */
export const MAX_MESSAGES_PER_SECOND = 500;
export const MAX_BYTES_PER_SECOND = 4096 * KIB;

export const MAX_ROOTS = 16;
export const MAX_ROOT_LENGTH = 16 * KIB;
export const MAX_ADDRESSES = 32;
export const MAX_EXPORTED_NAME_BYTES = 256;
export const MAX_SERVICES = 2000;
export const MAX_IDENTITIES = 64;
export const MAX_INSTANCES_PER_SERVICE = 5000;
/** The total size of the node names and IDs of a service's instances, which must fit into one message. */
export const MAX_KEYS_BYTES = 960 * KIB;
/** The most instances in one message, and in one entry of the log. */
export const BATCH_SIZE = 32;
/** The size limit of one instance, chosen so that a full batch fits into one message. */
export const MAX_INSTANCE_BYTES = 24 * KIB;
export const MAX_INSTANCE_VALUES = 600;
export const MAX_IMPORTED_SIZE = 64 * 1024 * KIB;

export const HANDSHAKE_TIMEOUT_MS = 5000;
export const STREAM_HEARTBEAT_MS = 15_000;
export const SILENCE_TIMEOUT_MS = 120_000;
