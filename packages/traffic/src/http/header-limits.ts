/** The highest limit that can be configured for a request's headers, and the fixed limit for a response's headers. */
export const MAX_HEADER_BYTES = 96 * 1024;

/**
 * Returns how many bytes the headers of a request may have, at most 96 KiB, or undefined for the codec's default. It is called for each
 * request, so that open connections follow a change.
 */
export type HeaderLimit = () => number | undefined;
