import { COMPRESSION_ERROR, ConnectionError } from './frame.ts';

/**
 * The bytes by the length of their code in bits (RFC 7541, appendix B). The code is canonical: each symbol's code is that of the symbol
 * before it plus one, extended with zeros to its length. The last code, of 30 ones, marks the end of a string and must not occur in one.
 */
const BYTES_BY_BITS: readonly (readonly [number, string])[] = [
  [5, '012aceiost'],
  [6, ' %-./3456789=A_bdfghlmnpru'],
  [7, ':BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz'],
  [8, '&*,;XZ'],
  [10, '!"()?'],
  [11, "'+|"],
  [12, '#>'],
  [13, '\x00$@[]~'],
  [14, '^}'],
  [15, '<`{'],
  [19, '\\'],
  [19, '\xc3\xd0'],
  [20, '\x80\x82\x83\xa2\xb8\xc2\xe0\xe2'],
  [21, '\x99\xa1\xa7\xac\xb0\xb1\xb3\xd1\xd8\xd9\xe3\xe5\xe6'],
  [22, '\x81\x84\x85\x86\x88\x92\x9a\x9c\xa0\xa3\xa4\xa9\xaa\xad\xb2\xb5\xb9\xba\xbb\xbd\xbe\xc4\xc6\xe4\xe8\xe9'],
  [23, '\x01\x87\x89\x8a\x8b\x8c\x8d\x8f\x93\x95\x96\x97\x98\x9b\x9d\x9e\xa5\xa6\xa8\xae\xaf\xb4\xb6\xb7\xbc\xbf\xc5\xe7\xef'],
  [24, '\x09\x8e\x90\x91\x94\x9f\xab\xce\xd7\xe1\xec\xed'],
  [25, '\xc7\xcf\xea\xeb'],
  [26, '\xc0\xc1\xc8\xc9\xca\xcd\xd2\xd5\xda\xdb\xee\xf0\xf2\xf3\xff'],
  [27, '\xcb\xcc\xd3\xd4\xd6\xdd\xde\xdf\xf1\xf4\xf5\xf6\xf7\xf8\xfa\xfb\xfc\xfd\xfe'],
  [28, '\x02\x03\x04\x05\x06\x07\x08\x0b\x0c\x0e\x0f\x10\x11\x12\x13\x14\x15\x17\x18\x19\x1a\x1b\x1c\x1d\x1e\x1f\x7f\xdc\xf9'],
  [30, '\x0a\x0d\x16'],
];
const SHORTEST_CODE_BITS = 5;

/** The decoder's states are the 256 inner nodes of the code's tree. A step takes four bits, and so completes at most one symbol. */
const STATES = 256;
const STATE_MASK = 0xff;
const SYMBOL_SHIFT = 8;
const HAS_SYMBOL = 1 << 16;
const FAILS = 1 << 17;

interface Tables {
  readonly codes: Uint32Array;
  readonly bits: Uint8Array;
  /** For each state and four bits: the next state, the symbol and the flags above. */
  readonly steps: Uint32Array;
  /** The states in which a string may end: those after at most seven ones (RFC 7541, section 5.2). */
  readonly finalStates: ReadonlySet<number>;
}

/** The tables are built at their first use, so that a process without HTTP/2 does not pay for them. */
let tables: Tables | undefined;
/** Most strings are decoded in this buffer, which holds nothing between two calls. */
const scratch = Buffer.allocUnsafeSlow(4096);

/** Returns the decoded bytes as latin1. @throws ConnectionError */
export function decodeHuffman(input: Buffer, start: number, end: number): string {
  const { steps, finalStates } = (tables ??= buildTables());
  const mostBytes = Math.ceil(((end - start) * 8) / SHORTEST_CODE_BITS);
  const output = mostBytes <= scratch.length ? scratch : Buffer.allocUnsafe(mostBytes);
  let length = 0;
  let state = 0;
  let flags = 0;
  for (let at = start; at < end; at++) {
    const byte = input[at]!;
    const high = steps[(state << 4) | (byte >> 4)]!;
    if ((high & HAS_SYMBOL) !== 0) output[length++] = high >> SYMBOL_SHIFT;
    const low = steps[((high & STATE_MASK) << 4) | (byte & 0x0f)]!;
    if ((low & HAS_SYMBOL) !== 0) output[length++] = low >> SYMBOL_SHIFT;
    state = low & STATE_MASK;
    flags |= high | low;
  }
  if ((flags & FAILS) !== 0 || !finalStates.has(state)) throw new ConnectionError(COMPRESSION_ERROR, 'invalid Huffman code');
  return output.toString('latin1', 0, length);
}

/** Returns the number of bytes that `encodeHuffman` makes of a text. */
export function huffmanLength(text: string): number {
  const { bits } = (tables ??= buildTables());
  let total = 0;
  for (let at = 0; at < text.length; at++) total += bits[text.charCodeAt(at)]!;
  return Math.ceil(total / 8);
}

/** Both the text and the result are latin1. */
export function encodeHuffman(text: string): string {
  const { codes, bits } = (tables ??= buildTables());
  // The bits that remain of the last byte are the padding, which consists of ones.
  const output = Buffer.alloc(huffmanLength(text), 0xff);
  let position = 0;
  for (let at = 0; at < text.length; at++) {
    const byte = text.charCodeAt(at);
    for (let bit = bits[byte]! - 1; bit >= 0; bit--, position++) {
      if (((codes[byte]! >> bit) & 1) === 0) output[position >> 3]! ^= 0x80 >> (position & 7);
    }
  }
  return output.toString('latin1');
}

function buildTables(): Tables {
  const codes = new Uint32Array(256);
  const bits = new Uint8Array(256);
  let code = 0;
  let previousLength = SHORTEST_CODE_BITS;
  for (const [length, bytes] of BYTES_BY_BITS) {
    code <<= length - previousLength;
    previousLength = length;
    for (const byte of Buffer.from(bytes, 'latin1')) {
      codes[byte] = code++;
      bits[byte] = length;
    }
  }
  const tree = buildTree(codes, bits);
  const finalStates = new Set<number>();
  for (let state = 0; finalStates.size < 8; state = tree[2 * state + 1]!) finalStates.add(state);
  const steps = new Uint32Array(STATES * 16).map((_, index) => stepOf(tree, index >> 4, index & 0x0f));
  return { codes, bits, steps, finalStates };
}

/** Returns the two children of each state. A child is another state, or the step that ends in its symbol. */
function buildTree(codes: Uint32Array, bits: Uint8Array): Uint32Array {
  const tree = new Uint32Array(2 * STATES).fill(FAILS);
  let states = 1;
  for (const [byte, code] of codes.entries()) {
    let state = 0;
    for (let bit = bits[byte]! - 1; bit > 0; bit--) {
      const child = 2 * state + ((code >> bit) & 1);
      if (tree[child] === FAILS) tree[child] = states++;
      state = tree[child]!;
    }
    tree[2 * state + (code & 1)] = HAS_SYMBOL | (byte << SYMBOL_SHIFT);
  }
  return tree;
}

function stepOf(tree: Uint32Array, state: number, nibble: number): number {
  let step = state;
  for (let bit = 3; bit >= 0; bit--) step = (step & ~STATE_MASK) | tree[2 * (step & STATE_MASK) + ((nibble >> bit) & 1)]!;
  return step;
}
