/** The one-byte codes that tell why a stream was refused or reset. */
export const REFUSAL = {
  /** An intention denies the connection, on every instance alike. */
  denied: 1,
  /** The caller's certificate was not accepted. */
  unauthenticated: 2,
  /** This instance cannot serve the stream now, but another one may. */
  unavailable: 3,
  /** Roots or leaf have changed since the handshake. The caller should retry on a new connection. */
  stale: 4,
  protocol: 5,
  /** The application on the other side has reset its connection. */
  reset: 6,
} as const;
export type RefusalCode = (typeof REFUSAL)[keyof typeof REFUSAL];

export interface Refusal {
  readonly code: RefusalCode;
  readonly reason: string;
}
