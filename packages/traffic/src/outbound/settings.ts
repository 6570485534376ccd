import { parseDuration, type UpstreamSnapshot } from '@lictor/protocol';
import type { OutlierPolicy } from '../balancer/outlier.ts';

/** Reports a part of the configuration that is ignored. */
export type Warn = (problem: string) => void;

export interface UpstreamLimits {
  readonly maxConnections: number;
  readonly maxPendingRequests: number;
  readonly maxConcurrentRequests: number;
}

export interface Faults {
  readonly abortPercent: number;
  readonly abortStatus: number;
  readonly delayPercent: number;
  readonly delayMs: number;
}

export interface UpstreamSettings {
  readonly limits: UpstreamLimits;
  readonly outliers: OutlierPolicy;
  readonly faults: Faults;
  readonly mirrorPercent: number;
}

interface ValueKind {
  readonly expected: string;
  parse(value: unknown): number | undefined;
}

/** Returns undefined for a setting that is absent or unusable. */
type Read = (key: string, kind: ValueKind) => number | undefined;

export const NS_PER_MS = 1e6;
/** As many as a listener accepts connections. Envoy's 1,024 are soon used up by WebSockets. */
const DEFAULT_LIMIT = 16_384;

const COUNT = numberKind('a whole number', (value) => Number.isSafeInteger(value) && value >= 0);
const PERCENT = numberKind('a number from 0 to 100', (value) => value >= 0 && value <= 100);
const STATUS = numberKind('a status from 400 to 599', (value) => Number.isInteger(value) && value >= 400 && value <= 599);
const DURATION: ValueKind = {
  expected: 'a duration such as "5s"',
  parse(value) {
    if (typeof value !== 'number' && typeof value !== 'string') return undefined;
    const ms = typeof value === 'number' ? value / NS_PER_MS : parseDuration(value);
    return ms !== undefined && ms >= 0 ? ms : undefined;
  },
};

/** The defaults are Envoy's. Where `||` stands, zero means that a field is not set. */
export function readSettings({ Config, Chain }: UpstreamSnapshot, warn: Warn): UpstreamSettings {
  const limit = reader(Config['limits'], warn);
  const health = reader(Config['passive_health_check'], warn);
  const local = reader(Config, warn);
  const central = reader(Chain.ServiceMeta, warn);
  const either: Read = (key, kind) => local(key, kind) ?? central(`lictor-${key.replaceAll('_', '-')}`, kind);
  return {
    limits: {
      maxConnections: limit('max_connections', COUNT) || DEFAULT_LIMIT,
      maxPendingRequests: limit('max_pending_requests', COUNT) || DEFAULT_LIMIT,
      maxConcurrentRequests: limit('max_concurrent_requests', COUNT) || DEFAULT_LIMIT,
    },
    outliers: {
      maxFailures: health('consecutive_5xx', COUNT) || health('max_failures', COUNT) || 5,
      enforcingPercent: health('enforcing_consecutive_5xx', PERCENT) ?? 100,
      maxGatewayFailures: health('consecutive_gateway_failure', COUNT) || 5,
      enforcingGatewayPercent: health('enforcing_consecutive_gateway_failure', PERCENT) ?? 0,
      maxEjectionPercent: health('max_ejection_percent', PERCENT) ?? 10,
      baseEjectionMs: health('base_ejection_time', DURATION) || 30_000,
      intervalMs: health('interval', DURATION) || 10_000,
    },
    faults: {
      abortPercent: either('fault_abort_percent', PERCENT) ?? 0,
      abortStatus: either('fault_abort_status', STATUS) ?? 503,
      delayPercent: either('fault_delay_percent', PERCENT) ?? 100,
      delayMs: either('fault_delay_ms', COUNT) ?? 0,
    },
    mirrorPercent: either('mirror_percent', PERCENT) ?? 100,
  };
}

/** Registrations write `max_failures` and config entries `MaxFailures`. HCL turns a block into a list of one object. */
function reader(block: unknown, warn: Warn): Read {
  const fold = (key: string): string => key.replaceAll('_', '').toLowerCase();
  const fields: unknown = Array.isArray(block) ? block[0] : block;
  const values = new Map<string, unknown>(Object.entries(fields ?? {}).map(([key, value]) => [fold(key), value]));
  return (key, kind) => {
    const value = values.get(fold(key));
    if (value === undefined || value === null) return undefined;
    const parsed = kind.parse(value);
    if (parsed === undefined) warn(`${key} must be ${kind.expected}, not ${JSON.stringify(value)}`);
    return parsed;
  };
}

function numberKind(expected: string, isValid: (value: number) => boolean): ValueKind {
  return {
    expected,
    parse(value) {
      const parsed = typeof value === 'string' && value.trim() !== '' ? Number(value) : value;
      return typeof parsed === 'number' && isValid(parsed) ? parsed : undefined;
    },
  };
}
