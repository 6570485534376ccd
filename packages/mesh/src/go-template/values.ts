/** A value in a template. Undefined is Go's nil. */
export type Value = string | number | boolean | undefined | GoObject | readonly Value[];

/** A value with fields, like a Go struct. */
export interface GoObject {
  /** The text that `%v` prints. */
  readonly text: string;
  /** The value of a field; undefined for an unknown one. */
  field(name: string): Value;
}

export interface TemplateFunction {
  readonly minArgs: number;
  readonly maxArgs: number;
  /** Calls the function. @throws Error naming an invalid argument */
  readonly call: (...args: readonly Value[]) => Value;
}

export type TemplateFunctions = ReadonlyMap<string, TemplateFunction>;

export function isList(value: Value): value is readonly Value[] {
  return Array.isArray(value);
}

export function isObject(value: Value): value is GoObject {
  return typeof value === 'object' && !isList(value);
}

/** Formats a value as Go's `%v`. */
export function printValue(value: Value): string {
  if (value === undefined) return '<no value>';
  if (isList(value)) return `[${value.map(printValue).join(' ')}]`;
  return isObject(value) ? value.text : String(value);
}

/** False for Go's zero values, which include empty texts and lists. */
export function isTrue(value: Value): boolean {
  return isList(value) ? value.length > 0 : Boolean(value);
}

export function typeName(value: Value): string {
  if (value === undefined) return 'nil';
  if (isList(value)) return 'list';
  return isObject(value) ? 'object' : typeof value;
}
