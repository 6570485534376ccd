/** Limits of one stream between two servers. */
export interface ServerRpcLimits {
  /** The number of calls that may wait for their answers. */
  readonly maxInFlight: number;
  /** The number of streams that a caller opens to one server. It opens another when `maxInFlight` leaves no room for a call. Default: 1. */
  readonly maxStreams?: number;
  readonly maxRequestBytes: number;
  /** Limit for requests of `BULK_METHODS`. */
  readonly maxBulkRequestBytes: number;
  readonly maxReplyBytes: number;
  /** Total size of values that have arrived in part, over all streams. */
  readonly maxPartialBytes: number;
  /**
   * The bytes of short values that may wait to be sent. This limit and the next are checked before a value is added, so one value may
   * exceed them.
   */
  readonly maxShortBytes: number;
  /** The bytes of long values, which are sent in parts, that may wait to be sent. */
  readonly maxLongBytes: number;
}

const MIB = 1024 * 1024;

export const DEFAULT_SERVER_RPC_LIMITS: ServerRpcLimits = {
  maxInFlight: 10_000,
  // Each stream has a connection, and servers take 100 from one address by default.
  maxStreams: 64,
  maxRequestBytes: 16 * MIB,
  maxBulkRequestBytes: 1024 * MIB,
  maxReplyBytes: 1024 * MIB,
  maxPartialBytes: 1280 * MIB,
  maxShortBytes: 64 * MIB,
  maxLongBytes: 1024 * MIB,
};

/** The share of `maxInFlight` that blocking queries may use, so that they never keep out other calls. */
export const BLOCKING_SHARE = 0.9;

/** The subscriptions of one stream, which are enough for 7,000 sidecars. Further reads are served as blocking queries. */
export const MAX_SUBSCRIPTIONS = 100_000;

/** Limits of callers without a client certificate, which send one small request. */
export const ENROLL_LIMITS: ServerRpcLimits = {
  maxInFlight: 2,
  maxStreams: 1,
  maxRequestBytes: 64 * 1024,
  maxBulkRequestBytes: 64 * 1024,
  maxReplyBytes: 4 * MIB,
  maxPartialBytes: 4 * MIB,
  maxShortBytes: MIB,
  maxLongBytes: 4 * MIB,
};

/** Limits of WAN gossip, whose largest message is the list of all servers. */
export const GOSSIP_LIMITS: ServerRpcLimits = {
  maxInFlight: 128,
  maxStreams: 1,
  maxRequestBytes: 4 * MIB,
  maxBulkRequestBytes: 4 * MIB,
  maxReplyBytes: 4 * MIB,
  maxPartialBytes: 64 * MIB,
  maxShortBytes: 4 * MIB,
  maxLongBytes: 16 * MIB,
};

/** Methods whose requests are whole archives. */
export const BULK_METHODS: ReadonlySet<string> = new Set(['Snapshot.Restore']);

/** The size above which a frame is refused. Senders stay far below it. */
export const MAX_FRAME_BYTES = MIB;
/** Longer values are sent in parts of this size, with other calls between them. */
export const PART_BYTES = 256 * 1024;
/** Records of one turn of the event loop are sent in one frame of up to about this size. */
export const BATCH_BYTES = 128 * 1024;
/** Bytes buffered for each connection. It bounds how long a small call waits behind a large one. */
export const WINDOW_BYTES = 512 * 1024;
/** The size below which a part is refused unless it is the last one. Storing smaller parts would cost more memory than they contain. */
export const MIN_PART_BYTES = 16 * 1024;
/** Longer values are decoded in slices, because decoding them at once would take more than a millisecond. */
export const SLICED_BYTES = 64 * 1024;
/** From this size on, byte strings are not copied out of the frame: they are most of such a value, as in an archive. */
export const VIEWED_BYTES = 8 * MIB;
/** The number of values in one request or reply, elements included. It bounds the work of decoding better than bytes do. */
export const MAX_VALUES = 50_000_000;
/** The deepest nesting that a reader takes. A reply wraps rows, which may be as deep as a log entry, in lists and views. */
export const MAX_DEPTH = 96;
