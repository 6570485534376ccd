import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { HclError } from './hcl-error.ts';
import { parseJsonWithPositions } from './json.ts';

function problem(text: string): string {
  try {
    parseJsonWithPositions(text, { filename: 'a.json' });
  } catch (error) {
    if (error instanceof HclError) return error.message;
    throw error;
  }
  return 'accepted';
}

describe('JSON with positions (RFC 8259)', () => {
  it.each([
    ['{"a":1,}', 'a.json: At 1:8: invalid character "}" looking for beginning of object key string: remove the comma before it'],
    ['{"a" 1}', 'a.json: At 1:6: invalid character "1" after object key'],
    ['{"a":1 "b":2}', 'a.json: At 1:8: invalid character "\\"" after object key:value pair: a comma is missing before it'],
    ['{"a":[1 2]}', 'a.json: At 1:9: invalid character "2" after array element: a comma is missing before it'],
    ['{"a":01}', 'a.json: At 1:7: invalid character "1" after object key:value pair: a comma is missing before it'],
    ['{"a":.5}', 'a.json: At 1:6: invalid character "." looking for beginning of value'],
    ['{"a":"\\x"}', 'a.json: At 1:7: invalid character "\\\\" in string escape code: a backslash is written twice'],
    ['{"a":"x\ny"}', 'a.json: At 1:8: invalid character line end in string literal: the text is not closed'],
    ['{"a":', 'a.json: At 1:6: unexpected end of JSON input: the { in line 1 is not closed'],
    ['{"a":1}x', 'a.json: At 1:8: invalid character "x" after top-level value'],
    ['[1]', 'a.json: At 1:1: expected an object at the top level'],
    ['', 'a.json: At 1:1: unexpected end of JSON input: the text is empty'],
    ['{"a":{"b":1,\n"b":2}}', 'a.json: At 2:1: duplicate key "b"'],
    ['{"a":1,"\\u0061":2}', 'a.json: At 1:8: duplicate key "a"'],
    ['{"a":1} {"a":1}', 'a.json: At 1:9: invalid character "{" after top-level value: the text holds more than one document'],
    ['{\n// x\n"a":1}', 'a.json: At 2:1: invalid character "/" looking for beginning of object key string: JSON has no comments'],
    ['{"a":1 # x\n}', 'a.json: At 1:8: invalid character "#" after object key:value pair: JSON has no comments'],
    ['{"a":web}', 'a.json: At 1:6: invalid character "w" looking for beginning of value: text needs quotation marks'],
    ['{"a":yes}', 'a.json: At 1:6: invalid character "y" looking for beginning of value: write true'],
    ['{"a":False}', 'a.json: At 1:6: invalid character "F" looking for beginning of value: write false'],
    ['{"a":None}', 'a.json: At 1:6: invalid character "N" looking for beginning of value: leave the key out'],
    ['{"a":"b\tc"}', 'a.json: At 1:8: invalid character U+0009 in string literal: write \\t for a tab'],
    ['a: 1', 'a.json: At 1:1: invalid character "a" looking for beginning of value: this looks like YAML, not JSON'],
    ['a = 1', 'a.json: At 1:1: invalid character "a" looking for beginning of value: this looks like HCL, not JSON'],
    ['b {\n a = 1 }', 'a.json: At 1:1: invalid character "b" looking for beginning of value: this looks like HCL, not JSON'],
    ['<html>', 'a.json: At 1:1: invalid character "<" looking for beginning of value: this looks like HTML, not JSON'],
    ['"a": 1', 'a.json: At 1:4: invalid character ":" after top-level value: the text must begin with {'],
    ['{"a":1}\0', 'a.json: At 1:8: invalid character U+0000 after top-level value: remove it'],
    ['{"a"=1}', 'a.json: At 1:5: invalid character "=" after object key: JSON has ":" between key and value'],
    ['{"a":[1,\n]}', 'a.json: At 2:1: invalid character "]" looking for beginning of value: remove the comma before it'],
    [
      '{"a":\u201cb\u201d}',
      'a.json: At 1:6: invalid character "\u201c" looking for beginning of value: typographic quotation mark, write a straight one (")',
    ],
    ['{"a":1e999}', 'a.json: At 1:6: number 1e999 is out of range'],
  ])('%j', (text, message) => {
    expect(problem(text)).toBe(message);
  });

  it('accepts exactly what JSON.parse accepts, except duplicate keys and infinite numbers', () => {
    const pieces = ['{', '}', '[', ']', ',', ':', '"a"', '"b"', '1', '-0.5e+3', 'true', 'null', ' ', '"\\u00e9"', '\n'];
    fc.assert(
      fc.property(
        fc.array(fc.constantFrom(...pieces), { maxLength: 12 }).map((parts) => `{${parts.join('')}}`),
        (text) => {
          let expected: unknown;
          try {
            expected = JSON.parse(text);
          } catch {
            expect(problem(text)).not.toBe('accepted');
            return;
          }
          const found = problem(text);
          if (found.includes('duplicate key')) return;
          const refusedNumber = Number(/number (\S+) is out of range/.exec(found)?.[1]);
          if (Math.abs(refusedNumber) === Infinity) return;
          expect(found).toBe('accepted');
          expect(JSON.stringify(parseJsonWithPositions(text).value)).toBe(JSON.stringify(expected));
        },
      ),
      { numRuns: 3000 },
    );
  });

  it('returns objects with a null prototype, and line numbers', () => {
    const document = parseJsonWithPositions('{\n "__proto__": {\n  "x": [1,\n   {"y": 2}] } }');
    expect(Object.getPrototypeOf(document.value)).toBeNull();
    expect(document.lineOf(['__proto__', 'x', 1, 'y'])).toBe(4);
    expect(({} as Record<string, unknown>).x).toBeUndefined();
  });
});
