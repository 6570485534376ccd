import { type MetricsSink, openStatsdSink } from '@lictor/client-agent/internal';
import type { Timer } from '@lictor/protocol';
import type { BootstrapOptions } from '@lictor/xds';
import { statsdServersOf } from '@lictor/xds/internal';
import type { DataplaneDeps } from './server-link.ts';

type Measurement = (sink: MetricsSink) => void;

const MAX_WAITING = 100;
const GAUGES_EVERY_MS = 10_000;

/** Sends the dataplane's metrics where Envoy sends its own. A server has to say where that is, so those of the first connection wait. */
export class StatsdForward {
  readonly #waiting: Measurement[] = [];
  #sinks: readonly MetricsSink[] | undefined;
  #timer: Timer | undefined;

  readonly gauge: MetricsSink['gauge'] = (...values) => this.#send((sink) => sink.gauge(...values));
  readonly count: MetricsSink['count'] = (...values) => this.#send((sink) => sink.count(...values));
  readonly sample: MetricsSink['sample'] = (...values) => this.#send((sink) => sink.sample(...values));

  open(options: BootstrapOptions, { clock, logger }: DataplaneDeps, setGauges: () => void): void {
    this.#sinks = statsdServersOf(options).flatMap(({ address, tags }) => {
      if ('port' in address) return openStatsdSink(address, tags, clock, logger);
      logger.warn("the dataplane's own metrics cannot go to a Unix socket", { path: address.path });
      return [];
    });
    for (const measurement of this.#waiting.splice(0)) this.#send(measurement);
    const repeat = (): void => {
      setGauges();
      this.#timer = clock.setTimer(GAUGES_EVERY_MS, repeat);
    };
    if (this.#sinks.length > 0) repeat();
  }

  close(): void {
    this.#timer?.cancel();
    for (const sink of this.#sinks ?? []) sink.close();
  }

  #send(measurement: Measurement): void {
    if (this.#sinks !== undefined) this.#sinks.forEach(measurement);
    else if (this.#waiting.length < MAX_WAITING) this.#waiting.push(measurement);
  }
}
