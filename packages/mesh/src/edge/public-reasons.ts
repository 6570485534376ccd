/**
 * In a response that a proxy has generated, this header has the text that a gateway shows to outside clients in place of the reason. The
 * reason itself may name services, addresses and rules.
 */
export const PUBLIC_REASON_HEADER = 'x-lictor-public-reason';

export const UNAVAILABLE_REASON = 'the service is unavailable';

/**
 * The beginnings of internal reasons, each with its public text. Envoy and older sidecars do not send the header, so a gateway recognises
 * their responses by these.
 */
export const PUBLIC_REASONS: readonly (readonly [prefix: string, text: string])[] = [
  ['RBAC: access denied: ', 'RBAC: access denied'],
  ['local_rate_limited: ', 'local_rate_limited'],
  ['local application: ', UNAVAILABLE_REASON],
  ['connect E', UNAVAILABLE_REASON],
  ['getaddrinfo E', UNAVAILABLE_REASON],
  ['the TLS files of ', UNAVAILABLE_REASON],
  ['no healthy upstream: ', UNAVAILABLE_REASON],
  ['upstream connect error', UNAVAILABLE_REASON],
  ['upstream overflow: ', UNAVAILABLE_REASON],
];

/** A gateway reads the body of an error before it passes it on only if that is plain text with a declared length of at most this. */
export const MAX_REASON_BYTES = 16_384;

/** Returns the text that replaces an internal reason, or undefined for any other text. */
export function publicReasonOf(reason: string): string | undefined {
  return PUBLIC_REASONS.find(([prefix]) => reason.startsWith(prefix))?.[1];
}
