import { describe, expect, it } from 'vitest';
import { InputError, joinInputErrors } from './input-error.ts';
import { parseInput, parseInputJson } from './input-text.ts';
import { decodeInputText } from './text.ts';

describe('an InputError', () => {
  it.each([
    [new InputError('expected text'), 'expected text'],
    [new InputError('expected text', { file: 'a.hcl' }), 'a.hcl: expected text'],
    [new InputError('expected text', { file: 'a.hcl', line: 3, column: 5, key: 'service.name' }), 'a.hcl:3:5: service.name: expected text'],
    [new InputError('data_dir cannot be empty', { key: 'data_dir' }), 'data_dir cannot be empty'],
    [new InputError('Missing service name', { file: 'a.hcl', line: 1, key: 'service' }), 'a.hcl:1: service: Missing service name'],
  ])('prints the known parts of its position (%#)', (error, detail) => {
    expect(error.detail).toBe(detail);
  });

  it('shortens a message that contains a whole file in the middle', () => {
    const { detail } = new InputError(`the value ${'x'.repeat(1e6)} is too long`, { file: 'a.hcl' });
    expect(detail.length).toBeLessThan(2100);
    expect(detail).toMatch(/^a\.hcl: the value x+ \.\.\. x+ is too long$/);
  });

  it('can get missing parts of its position later', () => {
    const error = new InputError('invalid ip address', { key: 'bind_addr' }).at({ file: 'a.hcl', line: 2, column: 1, key: 'other' });
    expect(error.detail).toBe('a.hcl:2:1: bind_addr: invalid ip address');
    expect(error.at({ file: 'b.hcl', line: 9 }).detail).toBe(error.detail);
  });

  it('prints all errors of one input, one per line', () => {
    const faults = ['one', 'two', 'three'].map((message, index) => new InputError(message, { file: 'a', line: index + 1 }));
    expect(joinInputErrors(faults as [InputError, ...InputError[]]).detail).toBe('a:1: one\na:2: two\na:3: three');
  });
});

describe('errors in input texts', () => {
  it('name the file and the line of an unsupported encoding', () => {
    expect(() => decodeInputText(Buffer.from('a = 1\nb = "é"', 'latin1'), 'a.hcl')).toThrow(
      expect.objectContaining({ file: 'a.hcl', line: 2, message: expect.stringContaining('UTF-8') as string }) as InputError,
    );
  });

  it('name the file, line and column in both formats', () => {
    expect(() => parseInput('a = 1\nb = ]', 'a.hcl', 'hcl')).toThrow(
      expect.objectContaining({ file: 'a.hcl', line: 2, column: 5 }) as InputError,
    );
    expect(() => parseInput('{"a": 1\n "b": 2}', 'a.json', 'json')).toThrow(
      expect.objectContaining({ file: 'a.json', line: 2, column: 2 }) as InputError,
    );
  });

  it('do not occur for integers above 2^53, which become bigints', () => {
    expect(parseInputJson('[18446744073709551615, 7]', 'a.json').value).toEqual([18446744073709551615n, 7]);
  });
});
