import { listen } from '@lictor/traffic/internal';

/** Opens the listening sockets of one proxy. */
export interface ListeningSockets {
  readonly listen: typeof listen;
  /** Whether another process accepts connections on the same sockets, as a predecessor and its successor do during a handover. */
  isShared(): boolean;
}

/** The sockets of a proxy that takes no part in handovers. */
export const OWN_SOCKETS: ListeningSockets = { listen, isShared: () => false };
