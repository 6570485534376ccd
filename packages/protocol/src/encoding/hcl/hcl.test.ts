import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseHcl } from './hcl.ts';
import { HclError } from './hcl-error.ts';
import { MAX_TEXT_LENGTH } from './source.ts';

/** Converts objects with a null prototype, which would differ from literals in comparisons. */
function value(text: string): unknown {
  return JSON.parse(JSON.stringify(parseHcl(text).value));
}

function problem(text: string): string {
  try {
    parseHcl(text, { filename: 'a.hcl' });
  } catch (error) {
    if (error instanceof HclError) return error.message;
    throw error;
  }
  return 'accepted';
}

describe('HCL 1 values', () => {
  it.each([
    ['', {}],
    ['a = 1', { a: 1 }],
    ['a = -1.5e3', { a: -1500 }],
    ['a = 0x1F', { a: 31 }],
    ['a = -0x1F', { a: -31 }],
    ['a = true b = false', { a: true, b: false }],
    ['"quoted key" = "v"', { 'quoted key': 'v' }],
    ['a-b.c_d = "v"', { 'a-b.c_d': 'v' }],
    ['a = [1, "x", true, [2],]', { a: [1, 'x', true, [2]] }],
    ['a = []', { a: [] }],
    ['a = [{ b = 1 }, { b = 2 }]', { a: [{ b: 1 }, { b: 2 }] }],
    ['a { b = 1 }', { a: [{ b: 1 }] }],
    ['a = { b = 1 }', { a: [{ b: 1 }] }],
    ['a {} a {}', { a: [{}, {}] }],
    ['service "web" { port = 80 }', { service: [{ web: [{ port: 80 }] }] }],
    ['a "b" "c" { d = 1 }', { a: [{ b: [{ c: [{ d: 1 }] }] }] }],
    ['key "x" { policy = "read" } key "y" { policy = "write" }', { key: [{ x: [{ policy: 'read' }] }, { y: [{ policy: 'write' }] }] }],
    ['a { b = 1, c = 2 }', { a: [{ b: 1, c: 2 }] }],
    ['a = 1, b = 2', { a: 1, b: 2 }],
    ['# x\na = 1 // y\n/* z\n */ b = 2', { a: 1, b: 2 }],
    ['\uFEFFa = 1', { a: 1 }],
    ['a = 1\r\nb = 2\r\n', { a: 1, b: 2 }],
    ['# x\ra = 1\rb = 2\r', { a: 1, b: 2 }],
    ['{ "a": { "b": [1] } }', { a: { b: [1] } }],
  ])('%j', (text, expected) => {
    expect(value(text)).toEqual(expected);
  });

  it.each([
    ['"a\\n\\t\\"\\\\"', 'a\n\t"\\'],
    ['"\\u00e9\\x41\\101\\U0001F600"', 'éAA😀'],
    ['"${a("b")} c"', '${a("b")} c'],
    ['"{{ GetInterfaceIP \\"eth0\\" }}"', '{{ GetInterfaceIP "eth0" }}'],
    ['<<EOF\n a\n  b\nEOF', ' a\n  b\n'],
    ['<<-EOF\n   a\n     b\n   EOF', 'a\n  b\n'],
    ['<<-EOF\n a\n   b\n   EOF', ' a\n   b\n'],
    ['<<E\nEOF is not the end\n  E', 'EOF is not the end\n'],
  ])('string %j', (text, expected) => {
    expect(value(`a = ${text}\n`)).toEqual({ a: expected });
  });

  it('can be heredocs with lines that begin with the marker', () => {
    expect(value('a = <<JSON\nJSON.decode(x)\nJSON = 1\nJSON # end')).toEqual({ a: 'JSON.decode(x)\nJSON = 1\n' });
  });

  it('can be heredocs inside lists', () => {
    expect(value('a = [<<E\nx\nE\n, "y"]')).toEqual({ a: ['x\n', 'y'] });
  });

  it('can be objects with keys like __proto__, which are ordinary keys', () => {
    const { value: parsed } = parseHcl('__proto__ = 1\nconstructor { x = 1 }');
    expect(Object.keys(parsed)).toEqual(['__proto__', 'constructor']);
    expect(({} as Record<string, unknown>).x).toBeUndefined();
  });
});

describe('HCL errors contain file, line and column', () => {
  it.each([
    ['a = 1\na = 2', 'a.hcl: At 2:1: The argument "a" was already set. Each argument can only be defined once'],
    ['a = 1\na {}', 'a.hcl: At 2:1: The argument "a" was already set. Each argument can only be defined once'],
    ['a {}\na = 1', 'a.hcl: At 2:1: The argument "a" was already set. Each argument can only be defined once'],
    ['a {\n b = 1\n b = 2\n}', 'a.hcl: At 3:2: The argument "b" was already set. Each argument can only be defined once'],
    ['a = "x', 'a.hcl: At 1:5: the text that begins here is not closed: a quotation mark is missing'],
    ['a = "x\ny"', 'a.hcl: At 1:5: the text that begins here is not closed: a quotation mark is missing'],
    ['a = "\\q"', 'a.hcl: At 1:6: illegal char escape: a backslash is written twice'],
    ['a = "\\UFFFFFFFF"', 'a.hcl: At 1:6: illegal char escape: a backslash is written twice'],
    ['a {\n b = 1', 'a.hcl: At 1:3: the block that begins here is not closed'],
    ['a = [\n 1', 'a.hcl: At 1:5: the list that begins here is not closed'],
    ['a =', 'a.hcl: At 1:4: unexpected end of input'],
    ['a "b" = 1', 'a.hcl: At 1:7: expected "{" after the label "b", got "="'],
    ['a = [1 2]', 'a.hcl: At 1:8: expected a comma or the end of the list, got 2'],
    ['a = ]', 'a.hcl: At 1:5: expected a value, got "]"'],
    ['= 1', 'a.hcl: At 1:1: expected a key, got "="'],
    ['a = ?', 'a.hcl: At 1:5: illegal character "?": there are no variables, functions or conditions here, write the value itself'],
    ['/* x', 'a.hcl: At 1:1: comment not terminated'],
    ['a = <<E\nx', 'a.hcl: At 1:5: heredoc not terminated'],
    ['a = <<\n', 'a.hcl: At 1:5: heredoc anchor not found'],
    ['{"a":1,"a":2}', 'a.hcl: At 1:8: duplicate key "a"'],
  ])('%j', (text, message) => {
    expect(problem(text)).toBe(message);
  });
});

describe('HCL errors explain common mistakes', () => {
  it.each([
    ['a {\n  b "x"\n  c = 1\n}', '2:3: missing "=" between "b" and its value'],
    ['a {\n  b 80\n}', '2:3: missing "=" between "b" and its value'],
    ['a {\n  b true }', '2:3: missing "=" between "b" and its value'],
    ['a\nb = 1', '1:1: "a" has no value'],
    ['b = 1\ra\rc = ]', '2:1: "a" has no value'],
    ['a = web', '1:5: unknown value web: text needs quotation marks'],
    ['a = True', '1:5: unknown value True: write true'],
    ['a = 10s', '1:5: malformed number 10s: text needs quotation marks'],
    ['a = 10.0.0.0/8', '1:5: malformed number 10.0.0.0/8: text needs quotation marks'],
    ['a = 0123', '1:5: ambiguous number 0123: leave out the leading 0, or put it in quotation marks'],
    ['a = 1e999', '1:5: number 1e999 is out of range'],
    ['a = 12345678901234567891', '1:5: number 12345678901234567891 would lose digits: put it in quotation marks'],
    ["a = 'x'", `1:5: illegal character "'": text stands in double quotation marks (")`],
    ['a = “x”', '1:5: illegal character "“": typographic quotation mark, write a straight one (")'],
    ['a: 1', '1:2: illegal character ":": HCL has "=" between key and value'],
    ['a\u00a0= 1', '1:2: illegal character U+00A0: a special space, write an ordinary one'],
    ['\u200ba = 1', '1:1: illegal character U+200B: an invisible character, remove it'],
    ['a = 1;', '1:6: illegal character ";": remove it'],
    ['a = 1\n\0', '2:1: illegal character U+0000: remove it'],
    ['a = [–]', '1:6: illegal character "–": typographic dash, write a plain one (-)'],
    ['a = yes', '1:5: unknown value yes: write true'],
    ['a = off', '1:5: unknown value off: write false'],
    ['a = null', '1:5: unknown value null: leave the key out'],
    ['a = var.b', '1:5: unknown value var.b: there are no variables, functions or conditions here, write the value itself'],
    ['a = upper("b")', '1:5: unknown value upper: there are no variables, functions or conditions here, write the value itself'],
    ['a = [for b in c : b]', '1:6: unknown value for: there are no variables, functions or conditions here, write the value itself'],
    ['a = true ? 1 : 2', '1:10: illegal character "?": there are no variables, functions or conditions here, write the value itself'],
    ['[a]\nb = 1', '1:1: expected a key, got "[": HCL has name { ... } for a section'],
    ['<<<<<<< HEAD\na = 1', '1:1: a merge conflict was left in the text'],
    ['---\na: 1', '1:1: illegal character "-": this looks like YAML, not HCL'],
    ['a: b\nc:\n  d: e', '1:2: illegal character ":": this looks like YAML, not HCL'],
    ['<!DOCTYPE html>', '1:1: illegal character "<": this looks like HTML, not HCL'],
  ])('%j', (text, message) => {
    expect(problem(text)).toBe(`a.hcl: At ${message}`);
  });

  it('name the key of an invalid value', () => {
    expect(() => parseHcl('a { b { c = 010 } }')).toThrow(expect.objectContaining({ key: 'a.b.c' }) as HclError);
  });
});

describe('a parsed document', () => {
  const document = parseHcl('a { b = 1.10 }\nc { d = [{ e = 1 }] }\nc { d = 2 }');

  it('has single blocks as objects, and lists and repeated blocks as lists', () => {
    expect(JSON.parse(JSON.stringify(document.plain))).toEqual({ a: { b: 1.1 }, c: [{ d: [{ e: 1 }] }, { d: 2 }] });
    expect(parseHcl('{"a": [{"b": 1}]}').plain.a).toHaveLength(1);
  });

  it('returns the position and spelling of a value for a path in either form', () => {
    expect(document.placeOf(['a', 'B'])).toEqual({ file: '', line: 1, column: 5, key: 'a.b' });
    expect(document.placeOf(['c', 1, 'd'])).toEqual({ file: '', line: 3, column: 5, key: 'c[1].d' });
    expect(document.placeOf(['c', 1, 'nope'])).toEqual({ file: '', line: 3, column: 1, key: 'c[1].nope' });
    expect(document.literalOf(['a', 'b'])).toBe('1.10');
    expect(document.literalOf(['c', 1, 'd'])).toBeUndefined();
  });
});

describe('lineOf', () => {
  const document = parseHcl(
    'services {\n  name = "a"\n}\nservices {\n  name = "b"\n  check {\n    service_id = 1\n  }\n}\nserver = true\nlist = [\n  1,\n  2\n]',
  );
  it.each<[readonly (string | number)[], number | undefined]>([
    [['server'], 10],
    [['services', 1, 'name'], 5],
    [['services', 1, 'check', 0, 'service_id'], 7],
    [['services', 1, 'Check', 'ServiceID'], 7],
    [['services', 1, 'check', 'bogus'], 6],
    [['list', 1], 13],
    [['bogus'], undefined],
    [[], undefined],
  ])('%j is line %s', (path, line) => {
    expect(document.lineOf(path)).toBe(line);
  });
});

describe('the limits for HCL texts reject', () => {
  it.each([
    ['deep blocks', 'a {'.repeat(1000)],
    ['deep lists', `a = ${'['.repeat(1000)}`],
    ['labels', `a ${'"b" '.repeat(1000)}{}`],
    ['deep JSON', `{"a":${'['.repeat(1000)}`],
  ])('%s', (_name, text) => {
    expect(problem(text)).toContain('nested deeper than 64 levels');
  });

  it('texts over 4 MiB and more than 200,000 keys', () => {
    expect(problem(`a = "${'x'.repeat(MAX_TEXT_LENGTH)}"`)).toContain('text exceeds');
    expect(problem(`a = [${'1,'.repeat(250_000)}]`)).toContain('more than 200000 keys');
  });

  it.each([
    ['open strings', 'a = "'.repeat(100_000)],
    ['open interpolations', `a = "${'${'.repeat(500_000)}`],
    ['heredoc starts', 'a = <<E\n'.repeat(100_000)],
    ['comment starts', '/*/'.repeat(500_000)],
    ['long lines', `a = "${'\\n'.repeat(1_000_000)}"`],
    ['blocks', 'a { b = 1 }\n'.repeat(60_000)],
  ])('inputs in linear time: %s', (_name, text) => {
    expect(() => problem(text)).not.toThrow();
  });
});

describe('parsing any text gives a document or an HclError', () => {
  it('with random characters and words', () => {
    const words = [
      'a',
      ' = ',
      '{',
      '}',
      '[',
      ']',
      ',',
      '"',
      '"x"',
      '\\',
      '<<E\n',
      '<<-E\n',
      '\nE\n',
      '\n',
      '#',
      '//',
      '/*',
      '*/',
      '${',
      '1',
      '-',
      '0x',
      '.',
      'true',
      ' ',
      'é',
      '\u0000',
    ];
    fc.assert(
      fc.property(
        fc.oneof(
          fc.string({ unit: 'binary' }),
          fc.array(fc.constantFrom(...words), { maxLength: 60 }).map((parts) => parts.join('')),
        ),
        (text) => {
          expect(typeof problem(text)).toBe('string');
        },
      ),
      { numRuns: 3000 },
    );
  });

  it('with mutations of a real configuration', () => {
    const config =
      'data_dir = "/x"\nports { grpc = 8502 }\nservice "web" {\n  port = 80 tags = ["a", "b"]\n  check { args = ["x"], interval = "10s" }\n  note = <<-E\n    hi\n    E\n}\n';
    fc.assert(
      fc.property(fc.nat(config.length), fc.nat(10), fc.string({ unit: 'binary', maxLength: 5 }), (at, cut, insert) => {
        expect(typeof problem(config.slice(0, at) + insert + config.slice(at + cut))).toBe('string');
      }),
      { numRuns: 2000 },
    );
  });

  it('and any JSON object written as HCL is parsed back unchanged', () => {
    fc.assert(
      fc.property(fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 4 })), (object) => {
        expect(JSON.stringify(parseHcl(JSON.stringify(object)).value)).toBe(JSON.stringify(object));
      }),
    );
  });
});
