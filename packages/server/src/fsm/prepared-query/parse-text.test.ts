import { describe, expect, it } from 'vitest';
import { evaluateText } from './evaluate-text.ts';
import { parseInterpolation } from './parse-text.ts';

describe('an invalid interpolation', () => {
  it.each([
    ['"\\q"', 'invalid escape sequence'],
    ['true ? 1', 'expected ":"'],
    ['(1', 'expected ")"'],
    ['match(1', 'expected ")"'],
    ['"a', 'unterminated string'],
    ['9007199254740991 + 1', 'number out of range'],
    ['"maybe" ? 1 : 2', 'ParseBool'],
  ])('of %s is refused', (expression, reason) => {
    const scope = { variables: new Map<string, never>(), functions: new Map<string, never>() };
    expect(() => evaluateText(parseInterpolation(`\${${expression}}`), scope)).toThrow(reason);
  });
});
