import { escapeControls } from '@lictor/base/telemetry';
import { type FormatVariable, parseFormat } from '@lictor/mesh/internal';
import { truncated, type VariableContext } from '@lictor/traffic/internal';
import type { AccessRecord } from './access-log.ts';
import { findOperator, type LogSource, logSourceOf, type Operator } from './access-operators.ts';
import type { ObservedExchange } from './observed-exchange.ts';

/** Formats the log line of a TCP stream or an HTTP request, without a trailing line break. */
export type AccessFormat = (record: AccessRecord, exchange: ObservedExchange | undefined) => string;

export interface FormatContext extends VariableContext {
  readonly warn: (problem: string) => void;
}

type Render<T> = (source: LogSource) => T;
type Part = string | Operator;

/** Compiles a `TextFormat` template. Values are escaped, so that a client can neither begin a line nor end a quoted field. */
export function compileTextFormat(template: string, context: FormatContext): AccessFormat {
  const render = joinParts(compileParts(template.replace(/\n$/, ''), context), (value) => escapeControls(value.replace(/["\\]/g, '\\$&')));
  return (record, exchange) => render(logSourceOf(record, exchange));
}

export function compileJsonFormat(template: unknown, context: FormatContext): AccessFormat {
  const render = compileValue(template, context);
  return (record, exchange) => escapeControls(JSON.stringify(render(logSourceOf(record, exchange))));
}

/** As in Envoy, a string that consists of one operator keeps the type of the operator's value, and becomes null when there is no value. */
function compileValue(template: unknown, context: FormatContext): Render<unknown> {
  if (typeof template === 'string') {
    const parts = compileParts(template, context);
    const [only] = parts;
    if (parts.length > 1 || typeof only !== 'function') return joinParts(parts, String);
    return (source) => only(source) ?? null;
  }
  if (typeof template !== 'object' || template === null) return () => template;
  const fields = Object.entries(template).map(([name, value]) => ({ name, render: compileValue(value, context) }));
  if (Array.isArray(template)) return (source) => fields.map(({ render }) => render(source));
  return (source) => Object.fromEntries(fields.map(({ name, render }) => [name, render(source)]));
}

function joinParts(parts: readonly Part[], escape: (value: string) => string): Render<string> {
  return (source) => parts.map((part) => (typeof part === 'string' ? part : escape(String(part(source) ?? '-')))).join('');
}

/** Treats every `%NAME%` as an operator, even an unknown one, so that a misspelled name causes a warning instead of being printed. */
function compileParts(template: string, context: FormatContext): Part[] {
  return parseFormat(template, () => true).map((part) => (typeof part === 'string' ? part : compileOperator(part, context)));
}

function compileOperator(variable: FormatVariable, context: FormatContext): Operator {
  const operator = findOperator(variable, context);
  if (operator === undefined) context.warn(`the access log has no value for ${variable.text}: the operator is not supported`);
  const read = operator && truncated(operator, variable);
  return (source) => {
    const value = read?.(source);
    return value === '' ? undefined : value;
  };
}
