import { unescape } from 'node:querystring';
import type { Collector } from '@lictor/base/telemetry';
import type { Sampler } from './trace-context.ts';

export type Environment = Readonly<Record<string, string | undefined>>;
type Config = Readonly<Record<string, unknown>>;
type Warn = (problem: string) => void;

export interface OtlpSettings {
  /** The collector for traces, or undefined when they are not exported. */
  readonly traces: Collector | undefined;
  /** The collector for metrics, or undefined when they are not exported. */
  readonly metrics: Collector | undefined;
  readonly sampler: Sampler;
  readonly metricsIntervalMs: number;
  readonly resource: Readonly<Record<string, string>>;
}

const DEFAULT_INTERVAL_MS = 60_000;
const INTERVALS_MS = [1000, 86_400_000] as const;

/**
 * Reads OpenTelemetry's variables (https://opentelemetry.io/docs/specs/otel/configuration/sdk-environment-variables/) and, where they are
 * not set, the proxy's config. Warnings never quote a value, because addresses and headers may contain secrets.
 */
export function parseOtlpSettings(env: Environment, config: Config, warn: Warn): OtlpSettings {
  return {
    traces: parseCollector('TRACES', env, config, warn),
    metrics: parseCollector('METRICS', env, config, warn),
    sampler: parseSampler(env, config, warn),
    metricsIntervalMs:
      parseNumber(env, 'OTEL_METRIC_EXPORT_INTERVAL', INTERVALS_MS, warn) ??
      parseNumber(config, 'otlp_metrics_interval_ms', INTERVALS_MS, warn) ??
      DEFAULT_INTERVAL_MS,
    resource: { ...parsePairs(env.OTEL_RESOURCE_ATTRIBUTES), ...(env.OTEL_SERVICE_NAME && { 'service.name': env.OTEL_SERVICE_NAME }) },
  };
}

function parseCollector(signal: 'TRACES' | 'METRICS', env: Environment, config: Config, warn: Warn): Collector | undefined {
  const exporters = env[`OTEL_${signal}_EXPORTER`] || 'otlp';
  if (env.OTEL_SDK_DISABLED?.toLowerCase() === 'true' || !/\botlp\b/.test(exporters)) return undefined;
  const name = signal.toLowerCase();
  const variable = (suffix: string) => env[`OTEL_EXPORTER_OTLP_${signal}_${suffix}`] || env[`OTEL_EXPORTER_OTLP_${suffix}`];
  const endpoint = (source: Config, ownKey: string, baseKey: string): URL | undefined =>
    parseUrl(source, ownKey, '', warn) ?? parseUrl(source, baseKey, `/v1/${name}`, warn);

  const fromEnv = endpoint(env, `OTEL_EXPORTER_OTLP_${signal}_ENDPOINT`, 'OTEL_EXPORTER_OTLP_ENDPOINT');
  if (fromEnv !== undefined) {
    if (variable('PROTOCOL') !== 'grpc') return { url: fromEnv, headers: parsePairs(variable('HEADERS')) };
    warn('the OTLP endpoint of the environment has no effect: its protocol is grpc, and the proxy exports over HTTP');
  }
  // The environment's headers may hold credentials, so they are never sent to an endpoint that the proxy's config names.
  const url = endpoint(config, `otlp_${name}_endpoint`, 'otlp_endpoint');
  return url && { url, headers: {} };
}

function parseSampler(env: Environment, config: Config, warn: Warn): Sampler {
  const [, parentBased, kind] = /^(parentbased_)?(always_on|always_off|traceidratio)$/.exec(env.OTEL_TRACES_SAMPLER ?? '') ?? [];
  if (kind === undefined) {
    if (env.OTEL_TRACES_SAMPLER) warn('OTEL_TRACES_SAMPLER has no effect: always_on, always_off or traceidratio is expected');
    return { ratio: (parseNumber(config, 'trace_sample_percent', [0, 100], warn) ?? 100) / 100, followsParent: true };
  }
  const ratio = kind === 'traceidratio' ? (parseNumber(env, 'OTEL_TRACES_SAMPLER_ARG', [0, 1], warn) ?? 1) : Number(kind === 'always_on');
  return { ratio, followsParent: parentBased !== undefined };
}

function parseUrl(source: Config, key: string, addedPath: string, warn: Warn): URL | undefined {
  const value = source[key] ?? '';
  if (value === '') return undefined;
  const url = typeof value === 'string' ? URL.parse(value) : null;
  if (url?.protocol !== 'http:' && url?.protocol !== 'https:') {
    warn(`${key} has no effect: a URL with http:// or https:// is expected`);
    return undefined;
  }
  if (addedPath !== '') url.pathname = url.pathname.replace(/\/$/, '') + addedPath;
  return url;
}

function parseNumber(source: Config, key: string, [min, max]: readonly [number, number], warn: Warn): number | undefined {
  const value = source[key] ?? '';
  if (value === '') return undefined;
  const number = typeof value === 'string' ? Number(value) : value;
  if (typeof number === 'number' && number >= min && number <= max) return number;
  warn(`${key} has no effect: a number from ${min} to ${max} is expected`);
  return undefined;
}

/** Parses `key=value,key=value` with percent-encoded values. */
function parsePairs(text = ''): Record<string, string> {
  return Object.fromEntries(
    [...text.matchAll(/([^,=]+)=([^,]*)/g)].map(([, key = '', value = '']) => [key.trim(), unescape(value.trim())]),
  );
}
