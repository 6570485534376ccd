import { isDeepStrictEqual } from 'node:util';
import { isList, isTrue, printValue, type TemplateFunction, typeName, type Value } from './values.ts';

const MANY = 64;
const MAX_WIDTH = 256;

function define(name: string, minArgs: number, maxArgs: number, call: TemplateFunction['call']): readonly [string, TemplateFunction] {
  return [name, { minArgs, maxArgs, call }];
}

/** The built-in functions of Go's text/template, without those for web pages and `call`. */
export const BUILTINS: ReadonlyMap<string, TemplateFunction> = new Map([
  define('and', 1, MANY, (...args) => args[endIndex(args, (value) => !isTrue(value))]),
  define('or', 1, MANY, (...args) => args[endIndex(args, isTrue)]),
  define('not', 1, 1, (value) => !isTrue(value)),
  define('len', 1, 1, (value) => {
    if (typeof value === 'string') return Buffer.byteLength(value);
    if (isList(value)) return value.length;
    throw new Error(`len of type ${typeName(value)}`);
  }),
  define('index', 1, MANY, (value, ...indexes) => indexes.reduce<Value>(elementAt, value)),
  define('slice', 1, 3, (value, from = 0, to) => {
    if (typeof value !== 'string' && !isList(value)) throw new Error(`can't slice item of type ${typeName(value)}`);
    const end = to ?? value.length;
    if (!isIndex(from, value.length + 1) || !isIndex(end, value.length + 1) || from > end) throw new Error('index out of range');
    return value.slice(from, end);
  }),
  define('print', 0, MANY, (...args) => sprint(args)),
  define('println', 0, MANY, (...args) => `${args.map(printValue).join(' ')}\n`),
  define('printf', 1, MANY, (format, ...args) => {
    if (typeof format !== 'string') throw new Error(`expected string; found ${printValue(format)}`);
    return sprintf(format, args);
  }),
  define('eq', 2, MANY, (one, ...others) => others.some((other) => isDeepStrictEqual(one, other))),
  define('ne', 2, 2, (one, other) => !isDeepStrictEqual(one, other)),
  define('lt', 2, 2, (one, other) => compare(one, other) < 0),
  define('le', 2, 2, (one, other) => compare(one, other) <= 0),
  define('gt', 2, 2, (one, other) => compare(one, other) > 0),
  define('ge', 2, 2, (one, other) => compare(one, other) >= 0),
]);

/** The index of the first argument that decides, or of the last one. */
function endIndex(args: readonly Value[], decides: (value: Value) => boolean): number {
  const index = args.findIndex(decides);
  return index < 0 ? args.length - 1 : index;
}

function isIndex(value: Value, length: number): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value < length;
}

function elementAt(value: Value, index: Value): Value {
  if (!isList(value)) throw new Error(`can't index item of type ${typeName(value)}`);
  if (!isIndex(index, value.length)) throw new Error(`index out of range: ${printValue(index)}`);
  return value[index];
}

function compare(one: Value, other: Value): number {
  if (typeof one === 'number' && typeof other === 'number') return one - other;
  if (typeof one !== 'string' || typeof other !== 'string') throw new Error('incompatible types for comparison');
  return one < other ? -1 : Number(one > other);
}

/** Joins values as Go's `fmt.Sprint`, with a blank between two operands when neither is a string. */
function sprint(values: readonly Value[]): string {
  return values.reduce<string>((text, value, position) => {
    const needsBlank = position > 0 && typeof value !== 'string' && typeof values[position - 1] !== 'string';
    return `${text}${needsBlank ? ' ' : ''}${printValue(value)}`;
  }, '');
}

/** Formats the verbs `%v %s %d %q %t %x %X %%` with an optional width, which may follow `-` or `0`. */
function sprintf(format: string, args: readonly Value[]): string {
  let next = 0;
  const text = format.replaceAll(/%([-0]*)(\d*)(.)/gs, (all, flags: string, width: string, verb: string) => {
    if (verb === '%') return '%';
    if (Number(width) > MAX_WIDTH) throw new Error(`%${width} is wider than ${MAX_WIDTH}`);
    if (next >= args.length) return `%!${verb}(MISSING)`;
    const formatted = formatValue(args[next++], verb, all);
    if (flags.includes('-')) return formatted.padEnd(Number(width));
    return formatted.padStart(Number(width), flags.includes('0') ? '0' : ' ');
  });
  if (next < args.length) throw new Error(`${JSON.stringify(format)} leaves arguments over`);
  return text;
}

function formatValue(value: Value, verb: string, all: string): string {
  if (verb === 'q') return JSON.stringify(printValue(value));
  if (verb === 'x' || verb === 'X') {
    const hex = typeof value === 'number' ? value.toString(16) : Buffer.from(printValue(value)).toString('hex');
    return verb === 'X' ? hex.toUpperCase() : hex;
  }
  if (!'vsdt'.includes(verb)) throw new Error(`${all} is not supported`);
  return printValue(value);
}
