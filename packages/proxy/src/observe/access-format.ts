import type { AccessRecord } from './access-log.ts';
import { findOperator, type Operator } from './access-operators.ts';
import type { ObservedExchange } from './observed-exchange.ts';
import { escapeControls } from './text-logger.ts';

type Render<T> = (record: AccessRecord, exchange: ObservedExchange | undefined) => T;
type Warn = (problem: string) => void;
type Part = string | Operator;

/** Makes the line for a stream or a request, without a line break at its end. */
export type AccessFormat = Render<string>;

/** Matches `%%`, or `%NAME(argument):length%` where argument and length are optional. */
const OPERATOR = /%%|%([A-Z_\d]+)(?:\(([^()]*)\))?(?::(\d+))?%/g;

/** Values are escaped, so that a client can neither begin a line nor end a quoted field. */
export function compileTextFormat(template: string, warn: Warn): AccessFormat {
  return joinParts(parseTemplate(template.replace(/\n$/, ''), warn), (value) => escapeControls(value.replace(/["\\]/g, '\\$&')));
}

export function compileJsonFormat(template: unknown, warn: Warn): AccessFormat {
  const render = compileValue(template, warn);
  return (record, exchange) => escapeControls(JSON.stringify(render(record, exchange)));
}

/** As in Envoy, a text that is a single operator keeps the operator's type, and is null without a value. */
function compileValue(template: unknown, warn: Warn): Render<unknown> {
  if (typeof template === 'string') {
    const parts = parseTemplate(template, warn);
    const [only] = parts;
    if (parts.length > 1 || typeof only !== 'function') return joinParts(parts, String);
    return (record, exchange) => only(record, exchange) ?? null;
  }
  if (typeof template !== 'object' || template === null) return () => template;
  const fields = Object.entries(template).map(([name, value]) => ({ name, render: compileValue(value, warn) }));
  if (Array.isArray(template)) return (record, exchange) => fields.map(({ render }) => render(record, exchange));
  return (record, exchange) => Object.fromEntries(fields.map(({ name, render }) => [name, render(record, exchange)]));
}

function joinParts(parts: readonly Part[], escape: (value: string) => string): Render<string> {
  return (record, exchange) =>
    parts.map((part) => (typeof part === 'string' ? part : escape(String(part(record, exchange) ?? '-')))).join('');
}

function parseTemplate(template: string, warn: Warn): Part[] {
  const parts: Part[] = [];
  let at = 0;
  for (const match of template.matchAll(OPERATOR)) {
    parts.push(template.slice(at, match.index), compileOperator(match, warn));
    at = match.index + match[0].length;
  }
  return [...parts, template.slice(at)].filter((part) => part !== '');
}

function compileOperator([text, name, argument, length]: RegExpExecArray, warn: Warn): Part {
  if (name === undefined) return '%';
  const operator = findOperator(name, argument);
  if (operator === undefined) warn(`the access log has no value for ${text}: the operator is not supported`);
  const maxLength = Number(length ?? Infinity);
  return (record, exchange) => {
    const value = operator?.(record, exchange);
    return typeof value === 'string' ? value.slice(0, maxLength) || undefined : value;
  };
}
