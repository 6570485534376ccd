import type { FitOptions } from '../fit.ts';
import type { Resolved } from '../kept-resolutions.ts';
import type { UdpPeer } from '../udp.ts';

export interface DnsSetup {
  readonly kind: 'dns';
  readonly host: string;
  readonly port: number;
}

/** The kept records of a question, with the settings by which they are fitted into a datagram. */
export interface DnsCopy extends Resolved {
  readonly options: FitOptions;
  /** The name of the metric that counts the question. */
  readonly metric: string;
}

/** A question without kept records, which the main thread answers from its own socket. */
export interface Missed extends UdpPeer {
  /** Each character is one byte. */
  readonly message: string;
}

export type ToDnsThread = { readonly kind: 'close' };

export type FromDnsThread =
  | { readonly kind: 'missed'; readonly datagrams: readonly Missed[] }
  | { readonly kind: 'failed'; readonly reason: string }
  | { readonly kind: 'closed' };
