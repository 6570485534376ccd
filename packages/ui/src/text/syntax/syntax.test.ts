import { describe, expect, it } from 'vitest';
import { checkSyntax } from './check.ts';
import { highlight } from './highlight.ts';
import { indentJson } from '../format.ts';
import { detectLanguage } from './language.ts';

describe('the language of a text', () => {
  it.each([
    ['app/settings.JSON', 'anything', 'json'],
    ['app.yml', '{}', 'yaml'],
    ['job.nomad', '', 'hcl'],
    ['notes.txt', '{"a": 1}', 'text'],
    ['a', '\uFEFF {"a": 1', 'json'],
    ['a', '{a: 1}', 'json'],
    ['a', '[1, 2]', 'json'],
    ['a', '# note\nport: 80\r\nhosts:\r\n  - a', 'yaml'],
    ['a', 'hosts:\n  - a', 'yaml'],
    ['a', '---\na', 'yaml'],
    ['a', '// note\nservice "web" {\n}', 'hcl'],
    ['a', 'port = 80', 'hcl'],
    ['a', '[server]\nport = 80', 'toml'],
    ['a', 'Error: disk: full', 'text'],
    ['a', '{{ key "a" }}', 'text'],
    ['a', '[::1]:80', 'text'],
    ['a', '[2026] started', 'text'],
    ['a', 'https://a.example\nhttps://b.example', 'text'],
    ['a', '-----BEGIN CERTIFICATE-----\nMII', 'text'],
  ])('of %s with %j is %s', (name, text, language) => {
    expect(detectLanguage(name, text)).toBe(language);
  });
});

describe('the check of a text', () => {
  it.each([
    ['json', '{\r\n  "a": 1\r\n  "b": 2\r\n}', 3, /a comma is missing/],
    ['json', '{\n  "a": [1,\n', 3, /the \[ in line 2 is not closed/],
    ['json', '{"a": 1,\n"a": 2}', 2, /duplicate key/],
    ['yaml', 'a: 1\nb:\n\t- 2\n', 3, /Tabs/],
    ['yaml', 'a: 1\n---\nb: 1\nb: 2\n', 4, /unique/],
  ] as const)('finds the fault of the %s %j', async (language, text, line, cause) => {
    expect(await checkSyntax(language, text)).toMatchObject({ line, cause: expect.stringMatching(cause) });
  });

  it('accepts large numbers, tags and several documents, and judges neither HCL nor an empty text', async () => {
    expect(await checkSyntax('json', '[18446744073709551615]')).toBe('valid');
    expect(await checkSyntax('yaml', 'a: !Ref b\n---\n- c\n')).toBe('valid');
    expect([await checkSyntax('hcl', '{{'), await checkSyntax('json', '\n')]).toEqual([undefined, undefined]);
  });
});

describe('indenting JSON', () => {
  it('keeps numbers, order and escapes', () => {
    expect(indentJson('{"b":18446744073709551615,"2":1.50,"1":[1E3,-0,{ },[\r\n]],"\\u00e9":"a\\\\", "c" : "{\\", :"}\n')).toBe(`{
  "b": 18446744073709551615,
  "2": 1.50,
  "1": [
    1E3,
    -0,
    {},
    []
  ],
  "\\u00e9": "a\\\\",
  "c": "{\\", :"
}
`);
  });

  it('takes a value of 512 KiB', () => {
    const value = { text: '\\"'.repeat(65_536), list: Array.from({ length: 40_000 }, (_, at) => at) };
    expect(indentJson(JSON.stringify(value))).toBe(JSON.stringify(value, null, 2));
  });
});

it.each([
  ['json', '{\n  "port": 80, "a": "<b>&amp;"\n}\n'],
  ['yaml', 'text: |\n  a\n\n  b\nport: 80 # note'],
  ['hcl', 'service "web" {\n  port = 80\n  a = "${b}" /* c\n d */ }'],
  ['toml', '[server]\nport = 80'],
] as const)('highlighting %s marks names and numbers, and keeps the text', (language, text) => {
  const lines = highlight(text, language);
  expect(lines.map((tokens) => tokens.map(([part]) => part).join(''))).toEqual(text.split('\n'));
  expect(lines.flat()).toContainEqual([expect.stringContaining('port'), 'name']);
  expect(lines.flat()).toContainEqual(['80', 'literal']);
});

it('highlighting leaves out a very long line, and goes on after it', () => {
  const long = `file = "${'a'.repeat(60_000)}"`;
  expect(highlight(`${long}\nport = 80`, 'toml')).toEqual([[[long]], expect.arrayContaining([['80', 'literal']])]);
});

describe('highlighting HCL', () => {
  const coloured = (text: string) =>
    highlight(text, 'hcl').flatMap((line) => line.flatMap(([part, kind]) => (kind ? `${kind} ${part}` : [])));

  it.each([
    ['key_prefix "a/" { policy = "read" }', ['keyword key_prefix', 'string "a/"', 'name policy', 'string "read"']],
    ['url = "http://a#b" # why', ['name url', 'string "http://a#b"', 'comment # why']],
    ['"a b" = [-1.5, true, v1]', ['name "a b"', 'literal -1.5', 'literal true']],
    ['a = <<-EOF\n  EOF2 # b\n  EOF\nc = 1', ['name a', 'string <<-EOF', 'string   EOF2 # b', 'string   EOF', 'name c', 'literal 1']],
  ])('marks the parts of %j', (text, parts) => {
    expect(coloured(text)).toEqual(parts);
  });

  it('colours a very long line, and goes on after it', () => {
    const long = `"${'a'.repeat(60_000)}"`;
    expect(coloured(`file = ${long}\nport = 80`)).toEqual(['name file', `string ${long}`, 'name port', 'literal 80']);
  });

  it('ends an unclosed string with its line, and an unclosed heredoc or comment with the text', () => {
    expect(coloured('"a\\"\nb = 1')).toEqual(['string "a\\"', 'name b', 'literal 1']);
    expect(coloured('<<A\nb = 1')).toEqual(['string <<A', 'string b = 1']);
    expect(coloured('/* a\nb = 1')).toEqual(['comment /* a', 'comment b = 1']);
  });
});
