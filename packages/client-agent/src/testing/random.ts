import type { Random } from '@lictor/base';

/** Takes no jitter off a pause, so that a test can name the time of each retry. */
export const NO_JITTER: Random = { float: () => 0, bytes: (length) => new Uint8Array(length) };
