import { FilterError } from './filter-error.ts';

const TRUE = ['1', 't', 'T', 'TRUE', 'true', 'True'];
const FALSE = ['0', 'f', 'F', 'FALSE', 'false', 'False'];
/** Integers with Go's base prefixes. A leading 0 without a letter means octal. */
const INTEGER = /^([+-]?)(?:0[xX]([0-9a-fA-F]+)|0[bB]([01]+)|0[oO]?([0-7]+)|(0|[1-9][0-9]*))$/;

type Primitive = string | number | boolean;

/** The value that an absent field has, by the kind of the field. */
export const ZERO_VALUES = { string: '', int: 0, float: 0, bool: false };

/** Converts a literal to the type of the field. @throws FilterError with Consul's message */
export function coerce(raw: string, kind: keyof typeof ZERO_VALUES, selector: string): Primitive {
  switch (kind) {
    case 'string':
      return raw;
    case 'int':
      return parseInteger(raw) ?? fail(raw, selector, 'ParseInt');
    case 'float':
      return parseFloatLiteral(raw) ?? fail(raw, selector, 'ParseFloat');
    case 'bool':
      if (TRUE.includes(raw)) return true;
      return FALSE.includes(raw) ? false : fail(raw, selector, 'ParseBool');
  }
}

function parseInteger(raw: string): number | undefined {
  const match = INTEGER.exec(raw);
  if (match === null) return undefined;
  const [, sign, hex, binary, octal, decimal] = match;
  const magnitude = Number.parseInt(hex ?? binary ?? octal ?? decimal ?? '', hex ? 16 : binary ? 2 : octal ? 8 : 10);
  return sign === '-' ? -magnitude : magnitude;
}

function parseFloatLiteral(raw: string): number | undefined {
  if (!/^[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?$/.test(raw)) return undefined;
  return Number(raw);
}

function fail(raw: string, selector: string, goFunction: string): never {
  const value = JSON.stringify(raw);
  throw new FilterError(
    `Failed to coerce value ${value} for selector ${JSON.stringify(selector)}: strconv.${goFunction}: parsing ${value}: invalid syntax`,
  );
}
