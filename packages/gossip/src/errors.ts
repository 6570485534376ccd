import { messageOf } from '@lictor/base';

export const GOSSIP_ERROR_CODES = [
  /** The bytes are not a message of this protocol, or exceed one of its limits. */
  'malformed',
  /**
   * The message belongs to another pool: it has another label, no installed key fits, or it is in plain text where encryption is required.
   */
  'foreign',
  /** One side refuses to join the other into one pool. */
  'refused',
  'unreachable',
  'timeout',
  'too-large',
  /** The request itself is invalid. */
  'invalid',
  'overloaded',
  'stopped',
] as const;
export type GossipErrorCode = (typeof GOSSIP_ERROR_CODES)[number];

export class GossipError extends Error {
  override readonly name = 'GossipError';
  readonly code: GossipErrorCode;

  constructor(code: GossipErrorCode, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.code = code;
  }

  /** Returns a GossipError unchanged. Any other error came from the network and becomes `unreachable`. */
  static from(thrown: unknown): GossipError {
    if (thrown instanceof GossipError) return thrown;
    return new GossipError('unreachable', messageOf(thrown), { cause: thrown });
  }
}

export function malformed(what: string): GossipError {
  return new GossipError('malformed', `gossip message: ${what}`);
}
