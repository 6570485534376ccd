import { SliceQueue } from '@lictor/base/system';
import { type Metric, prometheusHeader, prometheusSample } from '@lictor/base/telemetry';
import type { Clock } from '@lictor/protocol';

const PART_LENGTH = 64 * 1024;

/** Writes metrics in Prometheus' text format, in parts between which the event loop can carry traffic. */
export async function* prometheusText(metrics: Iterable<Metric>, clock: Clock): AsyncGenerator<string> {
  const slices = new SliceQueue(clock);
  let part = '';
  for (const { name, type, help, samples } of metrics) {
    part += prometheusHeader(name, type, help);
    for (const sample of samples) {
      part += prometheusSample(name, sample);
      if (part.length < PART_LENGTH) continue;
      yield part;
      part = '';
      await slices.turn();
    }
  }
  yield part;
}
