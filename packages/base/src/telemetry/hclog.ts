import type { LogFields, LogLevel } from '../ports/logger.ts';
import { messageOf } from '../unknown.ts';

// These functions write log lines as HashiCorp's hclog does, so that tools for Consul's logs read ours. They return no line end.

/** A log line before it is formatted. */
export interface LogRecord {
  /** Milliseconds since the Unix epoch. */
  readonly timeMs: number;
  readonly level: LogLevel;
  /** The dotted name of the module, such as `agent.http`. */
  readonly module: string;
  readonly message: string;
  readonly fields: LogFields;
}

/** Control characters, and the two that viewers treat as line ends. A peer could forge log lines with them (Envoy CVE-2024-45808). */
const CONTROLS = /[\p{Cc}\u2028\u2029]/gu;
const NEEDS_QUOTES = /[\s"\p{Cc}]/u;
/** hclog does not quote a list for the blanks between its items. */
const PLAIN_LIST = /^\[[^"\p{Cc}\u2028\u2029]*\]$/u;

/** Formats a record as `2006-01-02T15:04:05.000Z07:00 [INFO]  agent.http: message: key=value`. The result is always one line. */
export function formatLogText({ timeMs, level, module, message, fields }: LogRecord): string {
  let line = `${formatLogTime(timeMs)} ${`[${level.toUpperCase()}]`.padEnd(7)} ${module === '' ? '' : `${module}: `}${message}`;
  let separator = ': ';
  for (const [key, value] of Object.entries(fields)) {
    const text = textOf(value);
    line += `${separator}${key}=${NEEDS_QUOTES.test(text) && !PLAIN_LIST.test(text) ? JSON.stringify(text) : text}`;
    separator = ' ';
  }
  return escapeControls(line.replace(/[\b\t\n\f\r]/g, (control) => JSON.stringify(control).slice(1, -1)));
}

/** Formats a record as a JSON object on one line. */
export function formatLogJson({ timeMs, level, module, message, fields }: LogRecord): string {
  const head = { '@level': level, '@message': message, '@module': module, '@timestamp': formatLogTime(timeMs, 6) };
  return escapeControls(JSON.stringify({ ...head, ...jsonFields(fields) }));
}

/** Converts fields to plain JSON: an error becomes its message, and a value that JSON cannot hold becomes a text. */
export function jsonFields(fields: object): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields).map(([key, value]) => [key, jsonOf(value)]));
}

/** Formats the local time in RFC 3339 as Go does, with `Z` for UTC. hclog has three digits of a second in text, and six in JSON. */
export function formatLogTime(timeMs: number, fractionDigits: 3 | 6 = 3): string {
  const offsetMinutes = -new Date(timeMs).getTimezoneOffset();
  const local = new Date(timeMs + offsetMinutes * 60_000).toISOString().slice(0, -1) + (fractionDigits === 6 ? '000' : '');
  if (offsetMinutes === 0) return `${local}Z`;
  const minutes = Math.abs(offsetMinutes);
  const twoDigits = (value: number): string => String(value).padStart(2, '0');
  return `${local}${offsetMinutes < 0 ? '-' : '+'}${twoDigits(Math.trunc(minutes / 60))}:${twoDigits(minutes % 60)}`;
}

/** Replaces each control character by an escape such as `\u009b`, which is valid in JSON too. `JSON.stringify` keeps some of them. */
export function escapeControls(text: string): string {
  return text.replace(CONTROLS, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

function textOf(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(textOf).join(', ')}]`;
  const json = jsonOf(value);
  return typeof json === 'object' ? JSON.stringify(json) : String(json as string | number | boolean);
}

/** An object passes through its `toJSON`, by which a secret turns into `<hidden>` at any depth. */
function jsonOf(value: unknown): unknown {
  if (value instanceof Error) return messageOf(value);
  if (typeof value === 'bigint' || value === undefined) return String(value);
  if (typeof value !== 'object' || value === null) return value;
  try {
    return JSON.parse(JSON.stringify(value)) as unknown;
  } catch {
    return '<unprintable>';
  }
}
