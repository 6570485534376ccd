import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expandTemplate } from '@lictor/config/internal';
import { loadTexts, LOOPBACK, PRIVATE } from '@lictor/config/internal/testing';
import { InputError } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { mutatedBytes, mutatedJson, mutatedText } from './support/mutate.ts';

/** Configuration files with mistakes. Tests beside the code use any text, and any value for any option. */
const JSON_CORPUS = ['agent.json', 'services.json'].map((name) => JSON.parse(readSeed(name)) as object);
const HCL_CORPUS = ['agent.hcl', 'services.hcl'].map(readSeed);
const HCL_TOKENS = [
  '{',
  '}',
  '[',
  ']',
  '=',
  '"',
  '<<EOF\n',
  'EOF\n',
  '#',
  '/*',
  '//',
  '${',
  '\\',
  ',',
  '\n',
  '0x',
  '1e9',
  'true',
  'null',
  'service',
  '{{',
  '\u0000',
  'é',
];

function readSeed(name: string): string {
  return readFileSync(join(import.meta.dirname, 'seeds', name), 'utf8');
}

/** Loads a file and returns whether it was accepted. Any error but a InputError fails the test. */
function load(name: string, content: string): boolean {
  try {
    loadTexts({ [name]: content });
    return true;
  } catch (error) {
    if (!(error instanceof InputError)) throw new Error(`not a InputError: ${String(error)}`, { cause: error });
    expect(error.message).toMatch(/^(?!.*(?:undefined|\[object|NaN)).*\S/);
    return false;
  }
}

describe('a configuration file with mistakes is accepted or refused with a InputError', () => {
  it('and accepted without mistakes', () => {
    for (const seed of JSON_CORPUS) expect(load('/dir/a.json', JSON.stringify(seed))).toBe(true);
    for (const seed of HCL_CORPUS) expect(load('/dir/a.hcl', seed)).toBe(true);
  });

  it('when members of its JSON are moved, renamed and replaced', () => {
    let taken = 0;
    fc.assert(
      fc.property(mutatedJson(JSON_CORPUS), (value) => {
        taken += load('/dir/a.json', JSON.stringify(value)) ? 1 : 0;
      }),
      { numRuns: 500 },
    );
    expect(taken).toBeGreaterThan(10);
    expect(Object.keys(Object.prototype)).toEqual([]);
  });

  it('when words of its HCL are removed, doubled and replaced', () => {
    fc.assert(
      fc.property(mutatedText(HCL_CORPUS, HCL_TOKENS), (text) => void load('/dir/a.hcl', text)),
      { numRuns: 500 },
    );
  });

  it('when bytes of JSON or HCL are changed', () => {
    const bytes = mutatedBytes([...HCL_CORPUS, ...JSON_CORPUS.map((seed) => JSON.stringify(seed))].map((text) => Buffer.from(text))).map(
      String,
    );
    fc.assert(
      fc.property(bytes, fc.constantFrom('/dir/a.hcl', '/dir/a.json'), (text, name) => void load(name, text)),
      { numRuns: 500 },
    );
  });
});

describe('a go-sockaddr template with mistakes', () => {
  const CORPUS = [
    '{{ GetPrivateIP }}',
    '{{ GetInterfaceIP "eth0" }}',
    '{{ GetPrivateInterfaces | include "network" "10.0.0.0/8" | attr "address" }}',
    '{{GetAllInterfaces | exclude "name" "^lo" | sort "-size,address" | limit 1 | offset 0 | unique "name" | join "address" " "}}',
    '{{ range $i, $a := . | math "network" "+1" }}{{ if eq $a.Name "eth0" }}{{ printf "%5s" $a.SockAddr }}{{ else }}{{ $i }}{{ end }}{{ end }}',
    '{{ with index . 1 }}{{ slice (attr "hex" .) 1 3 | len }}{{- end -}}',
    '10.0.0.1',
  ];
  const TOKENS = [
    '{{',
    '{{ end }}',
    '$',
    '%',
    '.',
    '}}',
    '|',
    '"',
    '`',
    '\\',
    '(',
    '^(a+)+$',
    '[',
    '-1',
    '99',
    '1e9',
    'address',
    'network',
    'GetPublicIPs',
    '/33',
    '::',
    ' ',
  ];

  it('returns addresses or an error with a message', () => {
    fc.assert(
      fc.property(mutatedText(CORPUS, TOKENS), (text) => {
        try {
          expect(expandTemplate(text, () => [LOOPBACK, PRIVATE])).not.toMatch(/undefined|NaN|\[object/);
        } catch (error) {
          expect(error).toBeInstanceOf(Error);
          expect(error).not.toBeInstanceOf(TypeError);
          expect(String(error)).toMatch(/^(?:Error: .|SyntaxError: Invalid regular expression)/);
        }
      }),
      { numRuns: 1000 },
    );
  });

  it('in an option is accepted or refused with a message', () => {
    fc.assert(
      fc.property(mutatedText(CORPUS, TOKENS), fc.constantFrom('bind_addr', 'client_addr', 'advertise_addr'), (text, key) => {
        load('/dir/a.json', JSON.stringify({ [key]: text }));
      }),
      { numRuns: 300 },
    );
  });
});
