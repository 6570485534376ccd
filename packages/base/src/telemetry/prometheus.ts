import type { MetricLabels } from '../ports/metrics.ts';
import { BUCKET_BOUNDS_MS, type Sample } from './metric.ts';

// These functions write Prometheus' text format, version 0.0.4. Each returns whole lines.

/** Writes the two lines that precede the series of a metric. */
export function prometheusHeader(name: string, type: 'counter' | 'gauge' | 'histogram' | 'summary', help: string): string {
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`;
}

/** Writes one series, which takes several lines for a histogram. The names of the metric and the labels must be valid. */
export function prometheusSample(name: string, { labels, value }: Sample): string {
  const pairs = labelPairs(labels);
  const braced = pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
  if (typeof value === 'number') return `${name}${braced} ${formatNumber(value)}\n`;
  const bucket = `${name}_bucket{${[...pairs, 'le='].join(',')}`;
  let text = '';
  let total = 0;
  for (const [at, count] of value.buckets.entries()) {
    total += count;
    text += `${bucket}"${BUCKET_BOUNDS_MS[at] ?? '+Inf'}"} ${total}\n`;
  }
  return `${text}${name}_sum${braced} ${value.sum}\n${name}_count${braced} ${value.count}\n`;
}

/** Replaces the characters that the name of a metric or label may not contain. */
export function prometheusName(name: string): string {
  return name.replace(/[^a-zA-Z0-9_]/g, '_').replace(/^(?=\d)/, '_');
}

function labelPairs(labels: MetricLabels): string[] {
  return Object.entries(labels).map(([label, text]) => `${label}="${text.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n')}"`);
}

function formatNumber(value: number): string {
  if (value === Infinity) return '+Inf';
  return value === -Infinity ? '-Inf' : String(value);
}
