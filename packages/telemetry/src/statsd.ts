import type { Clock, HostPort, Logger, MetricLabels, Timer } from '@lictor/base';
import type { MetricsSink } from './registry.ts';
import { Link, openUdp } from './links.ts';

const FLUSH_MS = 100;
/** A packet that fits into one Ethernet frame. */
const MAX_PACKET_BYTES = 1_400;

/** The line format of a kind of statsd server. Both dialects name metrics as Consul's go-metrics does. */
export interface Dialect {
  readonly hasHostInGauges: boolean;
  line(name: string, value: number, type: 'g' | 'c' | 'ms', labels: MetricLabels): string;
}

/** statsd and statsite have no labels, so their values become parts of the name. */
export const PLAIN_DIALECT: Dialect = {
  hasHostInGauges: true,
  line: (name, value, type, labels) => {
    const key = [name, ...Object.values(labels)].join('.').replace(/[:|\s]/g, '_');
    // These servers subtract a negative value from the gauge.
    const reset = type === 'g' && value < 0 ? `${key}:0|g\n` : '';
    return `${reset}${key}:${value}|${type}\n`;
  },
};

/** DogStatsD takes labels as tags, and adds the host's tag itself. */
export function dogstatsdDialect(commonTags: readonly string[]): Dialect {
  const common = commonTags.map((tag) => tag.replace(/[|\r\n]/g, '_'));
  const clean = (text: string): string => text.replace(/[:|,\s]/g, '_');
  return {
    hasHostInGauges: false,
    line: (name, value, type, labels) => {
      const tags = [...common, ...Object.entries(labels).map(([key, text]) => (text === '' ? key : `${key}:${clean(text)}`))];
      return `${clean(name)}:${value}|${type}${tags.length === 0 ? '' : `|#${tags.join(',')}`}\n`;
    },
  };
}

/** Sends every measurement as a line, several in one packet. Lost packets are not repeated. */
export class StatsdSink implements MetricsSink {
  readonly #link: Link;
  readonly #dialect: Dialect;
  readonly #clock: Clock;
  #pending = '';
  #pendingBytes = 0;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(link: Link, dialect: Dialect, clock: Clock) {
    this.#link = link;
    this.#dialect = dialect;
    this.#clock = clock;
  }

  gauge(name: string, value: number, labels: MetricLabels | undefined, nameWithoutHost = name): void {
    this.#add(this.#dialect.hasHostInGauges ? name : nameWithoutHost, value, 'g', labels);
  }

  count(name: string, value: number, labels: MetricLabels | undefined): void {
    this.#add(name, value, 'c', labels);
  }

  sample(name: string, value: number, labels: MetricLabels | undefined): void {
    this.#add(name, value, 'ms', labels);
  }

  flush(): Promise<void> {
    this.#send();
    return this.#link.sent();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#link.close();
  }

  #add(name: string, value: number, type: 'g' | 'c' | 'ms', labels: MetricLabels = {}): void {
    if (this.#isClosed || !Number.isFinite(value)) return;
    // With Consul's six decimals, a small value is written without an exponent.
    const line = this.#dialect.line(name, Number(value.toFixed(6)), type, labels);
    const bytes = Buffer.byteLength(line);
    if (this.#pendingBytes + bytes > MAX_PACKET_BYTES) this.#send();
    this.#pending += line;
    this.#pendingBytes += bytes;
    this.#timer ??= this.#clock.setTimer(FLUSH_MS, () => this.#send());
  }

  #send(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#pending !== '') this.#link.send(this.#pending);
    this.#pending = '';
    this.#pendingBytes = 0;
  }
}

/** Opens a statsd sink over UDP without an agent's configuration, for the dataplane. With `tags` it speaks DogStatsD. */
export function openStatsdSink(address: HostPort, tags: readonly string[] | undefined, clock: Clock, logger: Logger): MetricsSink {
  return new StatsdSink(new Link(() => openUdp(address, clock), clock, logger), tags ? dogstatsdDialect(tags) : PLAIN_DIALECT, clock);
}
