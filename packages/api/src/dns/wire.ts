import { isIPv6 } from 'node:net';
import { memoised } from '@lictor/base';
import { CLASS_IN, type DnsRecord, type Question, TYPE } from './record.ts';

const MAX_LABEL_BYTES = 63;
const MAX_TEXT_BYTES = 255;

/** A name as labels (RFC 1035 section 3.1). */
export type WireName = readonly WireLabel[];

export interface WireLabel {
  /** The length and the text. */
  readonly bytes: Uint8Array;
  /** The name from this label on, in lower case, by which compression finds it. */
  readonly suffix: string;
}

/** The parts of a record that are the same at every place in every message. */
export interface WireRecord {
  readonly name: WireName;
  /** The type, the class and the TTL. */
  readonly fields: Uint8Array;
  readonly data: readonly (Uint8Array | { readonly name: WireName; readonly mayCompress: boolean })[];
}

/** The records of a cached answer are prepared once, and released with it. */
export const wireRecordOf = memoised(
  (record: DnsRecord): WireRecord => ({
    name: wireNameOf(record.name),
    fields: bytesOfWords([TYPE[record.type], CLASS_IN, ...wordsOf(record.ttlSeconds)]),
    data: dataOf(record),
  }),
);

/** The labels of a question, or its bytes when its name as text does not give them again. */
export const wireQuestionOf = memoised(({ name, encodedName }: Question): WireName | Uint8Array => {
  const labels = wireNameOf(name);
  return Buffer.concat(labels.map(({ bytes }) => bytes)).equals(encodedName.subarray(0, -1)) ? labels : encodedName;
});

function dataOf(record: DnsRecord): WireRecord['data'] {
  switch (record.type) {
    case 'A':
      return [Uint8Array.from(record.address.split('.').map(Number))];
    case 'AAAA':
      return [bytesOfWords(ipv6Groups(record.address))];
    case 'CNAME':
    case 'NS':
    case 'PTR':
      return [{ name: wireNameOf(record.target), mayCompress: true }];
    case 'SRV':
      // RFC 2782 forbids compression of the target. c-ares, which Node and curl use, refuses answers with a compressed one.
      return [bytesOfWords([record.priority, record.weight, record.port]), { name: wireNameOf(record.target), mayCompress: false }];
    case 'TXT':
      return record.texts.flatMap(characterStrings);
    case 'SOA': {
      const { primary, mailbox, serial, refresh, retry, expire, minTtl } = record.soa;
      const names = [primary, mailbox].map((name) => ({ name: wireNameOf(name), mayCompress: true }));
      return [...names, bytesOfWords([serial, refresh, retry, expire, minTtl].flatMap(wordsOf))];
    }
  }
}

function wireNameOf(name: string): WireName {
  const labels: WireLabel[] = [];
  let rest = name.endsWith('.') ? name.slice(0, -1) : name;
  while (rest !== '') {
    const dot = rest.indexOf('.');
    const text = Buffer.from(dot === -1 ? rest : rest.slice(0, dot));
    labels.push({ bytes: withLength(text, 0, MAX_LABEL_BYTES), suffix: rest.toLowerCase() });
    rest = dot === -1 ? '' : rest.slice(dot + 1);
  }
  return labels;
}

/** Cuts a text into character strings, which readers join again (RFC 1035 section 3.3.14). */
function characterStrings(text: string): Uint8Array[] {
  const bytes = Buffer.from(text);
  const count = Math.max(1, Math.ceil(bytes.length / MAX_TEXT_BYTES));
  return Array.from({ length: count }, (_, part) => withLength(bytes, part * MAX_TEXT_BYTES, MAX_TEXT_BYTES));
}

/** Copies at most `maxLength` bytes from `start` on, behind one byte with their number. */
function withLength(bytes: Uint8Array, start: number, maxLength: number): Uint8Array {
  const length = Math.min(bytes.length - start, maxLength);
  const counted = new Uint8Array(1 + length);
  counted[0] = length;
  for (let at = 0; at < length; at++) counted[1 + at] = bytes[start + at] ?? 0;
  return counted;
}

/** The two 16-bit halves of a 32-bit number. */
function wordsOf(value: number): number[] {
  return [value >>> 16, value & 0xffff];
}

function bytesOfWords(words: readonly number[]): Uint8Array {
  const bytes = new Uint8Array(2 * words.length);
  for (const [at, word] of words.entries()) {
    bytes[2 * at] = word >>> 8;
    bytes[2 * at + 1] = word;
  }
  return bytes;
}

/** The eight groups of an IPv6 address in any of its spellings. */
export function ipv6Groups(address: string): number[] {
  if (!isIPv6(address)) return Array.from({ length: 8 }, () => 0);
  const dotted = /^(.*:)(\d+)\.(\d+)\.(\d+)\.(\d+)$/.exec(address);
  const text =
    dotted === null
      ? address
      : `${dotted[1]}${((Number(dotted[2]) << 8) | Number(dotted[3])).toString(16)}:${((Number(dotted[4]) << 8) | Number(dotted[5])).toString(16)}`;
  const [head = '', tail] = text.split('%')[0]?.split('::') ?? [];
  const parse = (part: string): number[] => (part === '' ? [] : part.split(':').map((group) => Number.parseInt(group, 16)));
  if (tail === undefined) return parse(head);
  const left = parse(head);
  const right = parse(tail);
  return [...left, ...Array.from({ length: 8 - left.length - right.length }, () => 0), ...right];
}
