import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { keepLineEndings, maybeText } from './bytes.ts';
import { path, segmentsOf } from './path.ts';
import { formatCommand, quote } from './shell.ts';

const awkward = fc.string({ unit: fc.constantFrom(...'a1 \'"\\$`;&|*?~!#=%/.-\n\r\t\u001b\u009bé'.split('')) });

describe('a command', () => {
  it('gives the shell every text as one word, without a character that a terminal acts on', () => {
    fc.assert(
      fc.property(fc.array(awkward, { minLength: 50 }), (texts) => {
        const words = texts.map(quote).join(' ');
        expect(words).not.toMatch(/[^\P{Cc}\n]/u);
        expect(execFileSync('bash', ['-c', `printf '%s\\0' ${words}`], { encoding: 'utf8' }).split('\0')).toEqual([...texts, '']);
      }),
      { numRuns: 10 },
    );
  });

  it('ends its flags before an argument that looks like one', () => {
    expect(formatCommand('kv delete', { cas: true, recurse: false, 'modify-index': 0 }, ['-recurse'])).toBe(
      'lictor kv delete -cas -modify-index=0 -- -recurse',
    );
  });
});

describe('a path', () => {
  it('keeps any name as one segment', () => {
    fc.assert(
      fc.property(awkward, (name) => {
        fc.pre(name !== '.' && name !== '..');
        expect(segmentsOf(new URL(path`/v1/kv/${name}?raw`, 'http://localhost').pathname)).toEqual(['', 'v1', 'kv', name]);
      }),
    );
  });

  it.each(['.', '..'])('refuses the segment %s, which would lead elsewhere', (name) => {
    expect(() => path`/v1/kv/${name}?recurse`).toThrow('A browser cannot address');
  });
});

describe('a value', () => {
  it('is text with its byte order mark, or binary', () => {
    expect([[0xef, 0xbb, 0xbf, 97], [0xff], [97, 0]].map((bytes) => maybeText(Uint8Array.from(bytes)))).toEqual([
      '\ufeffa',
      undefined,
      undefined,
    ]);
  });

  it('keeps the line endings of Windows through an edit', () => {
    expect(keepLineEndings('a\r\nb\r\n', 'a\nc\n')).toBe('a\r\nc\r\n');
    expect(keepLineEndings('a\nb\n', 'a\nc\n')).toBe('a\nc\n');
  });
});
