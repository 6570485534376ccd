import type { DatagramPeer } from '@lictor/base/system';
import type { FitOptions } from '../fit.ts';
import type { CachedRecords } from '../record-cache.ts';

export interface DnsSetup {
  readonly kind: 'dns';
  readonly host: string;
  readonly port: number;
}

/** The cached records of a question, with the settings by which they are fitted into a datagram. */
export interface DnsCopy extends CachedRecords {
  readonly options: FitOptions;
  /** The name of the metric that counts the question. */
  readonly metric: string;
}

/** A question without cached records, which the main thread answers from its own socket. */
export interface CacheMiss extends DatagramPeer {
  /** Each character is one byte. */
  readonly message: string;
}

export type ToDnsThread = { readonly kind: 'close' };

export type FromDnsThread =
  | { readonly kind: 'missed'; readonly datagrams: readonly CacheMiss[] }
  | { readonly kind: 'failed'; readonly reason: string }
  | { readonly kind: 'closed' };
