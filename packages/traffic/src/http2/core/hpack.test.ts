import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { COMPRESSION_ERROR, ENHANCE_YOUR_CALM } from './frame.ts';
import { HpackDecoder } from './hpack-decoder.ts';
import { HpackEncoder } from './hpack-encoder.ts';
import { decodeHuffman, encodeHuffman, huffmanLength } from './huffman.ts';

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(/\s/g, ''), 'hex');

function decode(decoder: HpackDecoder, block: Buffer): string[] | undefined {
  return decoder.decode(block, 0, block.length)?.flatMap(({ name, value }) => [name, value]);
}

describe('the examples of RFC 7541, appendix C', () => {
  const SITE = [':authority', 'www.example.com'];
  const REQUESTS = [
    [':method', 'GET', ':scheme', 'http', ':path', '/', ...SITE],
    [':method', 'GET', ':scheme', 'http', ':path', '/', ...SITE, 'cache-control', 'no-cache'],
    [':method', 'GET', ':scheme', 'https', ':path', '/index.html', ...SITE, 'custom-key', 'custom-value'],
  ];
  const PLAIN_REQUESTS = [
    '8286 8441 0f77 7777 2e65 7861 6d70 6c65 2e63 6f6d',
    '8286 84be 5808 6e6f 2d63 6163 6865',
    '8287 85bf 400a 6375 7374 6f6d 2d6b 6579 0c63 7573 746f 6d2d 7661 6c75 65',
  ];
  const CODED_REQUESTS = [
    '8286 8441 8cf1 e3c2 e5f2 3a6b a0ab 90f4 ff',
    '8286 84be 5886 a8eb 1064 9cbf',
    '8287 85bf 4088 25a8 49e9 5ba9 7d7f 8925 a849 e95b b8e8 b4bf',
  ];
  const common = (second: number) => [
    'cache-control',
    'private',
    'date',
    `Mon, 21 Oct 2013 20:13:${second} GMT`,
    'location',
    'https://www.example.com',
  ];
  const RESPONSES = [
    [':status', '302', ...common(21)],
    [':status', '307', ...common(21)],
    [':status', '200', ...common(22), 'content-encoding', 'gzip', 'set-cookie', 'foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1'],
  ];
  /** The first three bytes are added to the example. They give the table the 256 bytes that it assumes. */
  const CODED_RESPONSES = [
    `3fe101 4882 6402 5885 aec3 771a 4b61 96d0 7abe 9410 54d4 44a8 2005 9504 0b81 66e0 82a6 2d1b ff6e 919d 29ad 1718 63c7 8f0b 97c8 e9ae
     82ae 43d3`,
    '4883 640e ffc1 c0bf',
    `88c1 6196 d07a be94 1054 d444 a820 0595 040b 8166 e084 a62d 1bff c05a 839b d9ab 77ad 94e7 821d d7f2 e6c7 b335 dfdf cd5b 3960 d5af 2708
     7f36 72c1 ab27 0fb5 291f 9587 3160 65c0 03ed 4ee5 b106 3d50 07`,
  ];

  it.each([
    ['C.2.2', ['040c 2f73 616d 706c 652f 7061 7468'], [[':path', '/sample/path']]],
    ['C.2.3', ['1008 7061 7373 776f 7264 0673 6563 7265 74'], [['password', 'secret']]],
    ['C.3', PLAIN_REQUESTS, REQUESTS],
    ['C.4', CODED_REQUESTS, REQUESTS],
    ['C.6', CODED_RESPONSES, RESPONSES],
  ])('are decoded: %s', (_section, blocks, lists) => {
    const decoder = new HpackDecoder();
    expect(blocks.map((block) => decode(decoder, hex(block)))).toEqual(lists);
  });

  it('are encoded: C.3, and a string of C.4', () => {
    const encoder = new HpackEncoder();
    expect(REQUESTS.map((fields) => Buffer.from(encoder.encode(fields), 'latin1'))).toEqual(PLAIN_REQUESTS.map(hex));
    expect(Buffer.from(encodeHuffman('www.example.com'), 'latin1')).toEqual(hex('f1e3 c2e5 f23a 6ba0 ab90 f4ff'));
  });
});

describe('HPACK', () => {
  it("gives back any bytes from Huffman's code", () => {
    const everyByte = Uint8Array.from({ length: 5000 }, (_, at) => at);
    const roundTrip = fc.property(fc.uint8Array(), (bytes) => {
      const text = Buffer.from(bytes).toString('latin1');
      const coded = Buffer.from(encodeHuffman(text), 'latin1');
      expect([decodeHuffman(coded, 0, coded.length), coded.length]).toEqual([text, huffmanLength(text)]);
    });
    fc.assert(roundTrip, { examples: [[everyByte]] });
  });

  it('keeps the tables of both ends equal while their size changes', () => {
    const name = fc.constantFrom(':status', 'a', 'b', 'cookie', 'date', 'authorization', 'etag');
    const value = fc.tuple(fc.constantFrom('x', 'y'), fc.constantFrom(0, 1, 30, 127, 300, 2000, 5000)).map(([text, n]) => text.repeat(n));
    const step = fc.oneof({ arbitrary: fc.array(fc.tuple(name, value)), weight: 3 }, fc.nat(6000));
    fc.assert(
      fc.property(fc.array(step, { size: 'medium' }), (steps) => {
        const encoder = new HpackEncoder();
        const decoder = new HpackDecoder();
        for (const each of steps) {
          if (typeof each === 'number') encoder.limitTable(each);
          else expect(decode(decoder, Buffer.from(encoder.encode(each.flat()), 'latin1'))).toEqual(each.flat());
        }
      }),
    );
  });

  it.each(['authorization', 'proxy-authorization', 'cookie'])('never lets a short %s enter a table', (name) => {
    const encoder = new HpackEncoder();
    const first = encoder.encode([name, 'secret']);
    expect([first.charCodeAt(0) >> 4, encoder.encode([name, 'secret'])]).toEqual([1, first]);
  });

  it.each([
    ['the index 0', '80'],
    ['an index beyond the table', 'be'],
    ['an entry that was evicted', '3f03 4001 6101 61 4001 6201 62 bf'],
    ['a table that is too large', '3fe2 1f'],
    ['a change of size after a field', '82 20'],
    ['an endless integer', 'ff ffff ffff 0f'],
    ['half an integer', 'ff80'],
    ['a string beyond the block', '0005 61'],
    ['a name without a value', '0001 61'],
    ['padding of zeros', '0181 00'],
    ['padding of a whole byte', '0182 1fff'],
    ['the code for the end of a string', '0185 ffff fffc 1f'],
  ])('refuses %s', (_name, block) => {
    expect(() => decode(new HpackDecoder(), hex(block))).toThrow(expect.objectContaining({ code: COMPRESSION_ERROR }));
  });

  it('limits a block by its fields and its decoded size, and stops decoding a bomb (CVE-2016-6581)', () => {
    const decoder = new HpackDecoder();
    decode(decoder, Buffer.from(new HpackEncoder().encode(['a', 'x'.repeat(2015)]), 'latin1'));
    const repeat = (count: number, index: number) => decode(decoder, Buffer.alloc(count, 0x80 | index))?.length;
    expect([repeat(64, 62), repeat(65, 62), repeat(1024, 2), repeat(1025, 2)]).toEqual([128, undefined, 2048, undefined]);
    expect(() => repeat(257, 62)).toThrow(expect.objectContaining({ code: ENHANCE_YOUR_CALM }));
  });
});
