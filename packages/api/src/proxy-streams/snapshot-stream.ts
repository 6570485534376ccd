import type { Clock } from '@lictor/base';
import { auditWarnings } from '@lictor/mesh/internal';
import {
  changeBetween,
  LictorError,
  type ProxyReport,
  type ProxySnapshot,
  type ProxySnapshotChange,
  type ProxyStream,
} from '@lictor/protocol/internal';
import { blankReport, reportTime } from './report.ts';

export interface SnapshotStreamOptions {
  /** The node on which the proxy is registered. */
  readonly node: string;
  /** The proxy's IP address. */
  readonly peer: string;
  readonly mayRepresent: (service: string) => boolean;
  /** Resolves when the connection has taken the change. */
  readonly write: (change: ProxySnapshotChange) => Promise<void>;
}

/** The stream of one built-in proxy, by HTTP or gRPC. It sends each snapshot as its change from the one before. */
export class SnapshotStream {
  readonly #options: SnapshotStreamOptions;
  readonly #clock: Clock;
  readonly #description: ProxyStream;
  #sent: ProxySnapshot | undefined;
  #progress: Partial<ProxyReport> = {};

  constructor(options: SnapshotStreamOptions, clock: Clock) {
    this.#options = options;
    this.#clock = clock;
    this.#description = { Protocol: 'snapshot', Software: 'lictor', Address: options.peer, ConnectedAt: reportTime(clock.now()) };
  }

  /** @throws LictorError `rejected` when the snapshot is that of another service */
  async send(snapshot: ProxySnapshot): Promise<void> {
    const { mayRepresent, write } = this.#options;
    // The registration may have changed since the token was checked, and the snapshot has the service's private key.
    const isOther = (this.#sent !== undefined && this.#sent.Service !== snapshot.Service) || !mayRepresent(snapshot.Service);
    if (isOther) throw new LictorError('rejected', 'The proxy has another service now');
    const change = changeBetween(this.#sent, snapshot);
    this.#sent = snapshot;
    this.#progress = { ...this.#progress, State: 'pending', ChangedAt: reportTime(this.#clock.now()) };
    await write(change);
    this.#progress = { ...this.#progress, State: 'current', SyncedAt: reportTime(this.#clock.now()) };
  }

  /** Describes the stream. It must have been given a snapshot. */
  readonly report = (): ProxyReport => {
    const snapshot = this.#sent!;
    const { Registration, Service, Upstreams } = snapshot;
    const Warnings = Object.values(Upstreams)
      .filter((upstream) => upstream.Error !== '')
      .map((upstream) => `upstream ${upstream.Chain.ServiceName}: ${upstream.Error}`)
      .concat(auditWarnings(snapshot), snapshot.Gateway?.Problems ?? []);
    const blank = blankReport({ ProxyID: Registration?.ID ?? '', Node: this.#options.node, Service, Stream: this.#description });
    return { ...blank, Warnings, ...this.#progress };
  };
}
