import { setImmediate as nextTurn } from 'node:timers/promises';
import { BUCKET_BOUNDS_MS, type Metric, type Sample } from '@lictor/base/telemetry';

const PART_LENGTH = 64 * 1024;

/** Formats metrics in Prometheus' text format, version 0.0.4. Traffic gets a turn of the event loop between two parts. */
export async function* prometheusText(metrics: Iterable<Metric>): AsyncGenerator<string> {
  let part = '';
  for (const { name, type, help, samples } of metrics) {
    part += `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`;
    for (const sample of samples) {
      part += formatSample(name, sample);
      if (part.length < PART_LENGTH) continue;
      yield part;
      part = '';
      await nextTurn();
    }
  }
  yield part;
}

function formatSample(name: string, { labels, value }: Sample): string {
  const pairs = Object.entries(labels).map(([label, text]) => `${label}="${text.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n')}"`);
  const braced = pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
  if (typeof value === 'number') return `${name}${braced} ${value}\n`;
  const bucket = `${name}_bucket{${[...pairs, 'le='].join(',')}`;
  let text = '';
  let total = 0;
  for (const [at, count] of value.buckets.entries()) {
    total += count;
    text += `${bucket}"${BUCKET_BOUNDS_MS[at] ?? '+Inf'}"} ${total}\n`;
  }
  return `${text}${name}_sum${braced} ${value.sum}\n${name}_count${braced} ${value.count}\n`;
}
