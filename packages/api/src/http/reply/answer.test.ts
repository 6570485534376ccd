import { STATUS_CODES } from 'node:http';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Answer } from './answer.ts';

const header = fc.tuple(fc.constantFrom('A', 'B'), fc.constantFrom('1', '2', 'line\nbreak'));
const answer = fc.record({ status: fc.constantFrom(200, 404), headers: fc.array(header, { maxLength: 3 }) });

describe('the head of an answer', () => {
  it('does not depend on the answers before it, also when those were refused', () => {
    fc.assert(
      fc.property(fc.array(answer, { minLength: 20 }), (answers) => {
        for (const { status, headers } of answers) {
          const make = (): string => new Answer(status, headers.flat(), '').head;
          const lines = headers.map(([name, value]) => `${name}: ${value}\r\n`).join('');
          if (lines.includes('break')) expect(make).toThrow(/Invalid character/);
          else expect(make()).toBe(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${lines}`);
        }
      }),
    );
  });
});
