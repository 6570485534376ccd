import { PkiError } from '../errors.ts';

/** The identifier octets (X.690) that occur in certificates and requests. */
export const Tag = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  oid: 0x06,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
} as const;

const CONTEXT = 0x80;
const CONSTRUCTED = 0x20;

/** One element (tag, length and value). `content` and `raw` are views of the input. */
export interface DerElement {
  readonly tag: number;
  readonly content: Buffer;
  readonly raw: Buffer;
}

/** Four length octets suffice for all accepted inputs. */
const MAX_LENGTH_OCTETS = 4;
const MULTI_BYTE_TAG = 0x1f;
const LONG_FORM = 0x80;

/**
 * Reads DER strictly, one element at a time: lengths must be definite and minimal, tags have one byte, and elements end within the input.
 * Certificates and requests come from peers, and attackers exploit encodings that parsers interpret differently (CVE-2025-12816), so only
 * the canonical encoding is accepted.
 *
 * The reader never recurses; the calling code limits the depth.
 */
export class DerReader {
  readonly #bytes: Buffer;
  #offset = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.#offset >= this.#bytes.length;
  }

  /** The tag of the next element, 0 at the end. */
  get nextTag(): number {
    return this.#bytes[this.#offset] ?? 0;
  }

  /** @throws PkiError invalid-der */
  readAny(): DerElement {
    const bytes = this.#bytes;
    const start = this.#offset;
    const tag = bytes[start];
    const first = bytes[start + 1];
    if (tag === undefined || first === undefined) throw malformed('ends inside an element');
    if ((tag & MULTI_BYTE_TAG) === MULTI_BYTE_TAG) throw malformed('multi-byte tag');
    let contentStart = start + 2;
    let length = first;
    if (first >= LONG_FORM) {
      const octets = first - LONG_FORM;
      if (octets === 0) throw malformed('indefinite length');
      if (octets > MAX_LENGTH_OCTETS || contentStart + octets > bytes.length) throw malformed('length too long');
      length = bytes.readUIntBE(contentStart, octets);
      if (length < LONG_FORM || (octets > 1 && bytes[contentStart] === 0)) throw malformed('length not minimal');
      contentStart += octets;
    }
    const end = contentStart + length;
    if (end > bytes.length) throw malformed('element runs past its end');
    this.#offset = end;
    return { tag, content: bytes.subarray(contentStart, end), raw: bytes.subarray(start, end) };
  }

  /** Reads the next element, which must have `tag`. @throws PkiError invalid-der */
  read(tag: number): DerElement {
    if (this.isAtEnd || this.nextTag !== tag) throw malformed(`expected tag 0x${tag.toString(16)}`);
    return this.readAny();
  }

  /** Reads the next element if it has `tag`. @throws PkiError invalid-der */
  readOptional(tag: number): DerElement | undefined {
    return !this.isAtEnd && this.nextTag === tag ? this.readAny() : undefined;
  }

  /** Returns a reader for the content of the next element, which must have `tag`. @throws PkiError invalid-der */
  enter(tag: number): DerReader {
    return new DerReader(this.read(tag).content);
  }

  /** @throws PkiError invalid-der when there are more bytes */
  end(): void {
    if (!this.isAtEnd) throw malformed('trailing bytes');
  }
}

/** Reads the only element of `bytes`. @throws PkiError invalid-der, also for trailing bytes */
export function readSingle(bytes: Buffer, tag: number): DerElement {
  const reader = new DerReader(bytes);
  const element = reader.read(tag);
  reader.end();
  return element;
}

export function enterSingle(bytes: Buffer, tag: number = Tag.sequence): DerReader {
  return new DerReader(readSingle(bytes, tag).content);
}

export function malformed(what: string): PkiError {
  return new PkiError('invalid-der', `malformed DER: ${what}`);
}

/** `[number] IMPLICIT` of a primitive type. */
export function contextTag(number: number): number {
  return CONTEXT | number;
}

/** `[number]` around or instead of a constructed type. */
export function contextConstructedTag(number: number): number {
  return CONTEXT | CONSTRUCTED | number;
}

export function isConstructed(tag: number): boolean {
  return (tag & CONSTRUCTED) !== 0;
}
