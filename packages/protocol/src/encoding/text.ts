import { InputError } from './input-error.ts';

/** A file's bytes are not text in a supported encoding. The message names the encoding, the line and the remedy. */
export class TextEncodingError extends Error {
  override readonly name = 'TextEncodingError';
  /** The line (1-based) of the first byte that cannot be decoded. */
  readonly line: number;

  constructor(message: string, line: number) {
    super(message);
    this.line = line;
  }
}

/** Decodes a user's file from any supported encoding. @throws InputError with the file and the line */
export function decodeInputText(bytes: Uint8Array, file: string): string {
  try {
    return decodeText(bytes);
  } catch (error) {
    if (!(error instanceof TextEncodingError)) throw error;
    throw new InputError(error.message, { file, line: error.line }, { cause: error });
  }
}

/**
 * Decodes a user's text file: UTF-8 with or without a byte-order mark, or UTF-16 with one, as PowerShell's `>` and Notepad's "Unicode"
 * write it. The mark is removed; line ends are kept.
 * @throws TextEncodingError for any other encoding, because a wrong guess would silently change the user's text
 */
export function decodeText(bytes: Uint8Array): string {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return decodeUtf16(bytes, 'utf-16le');
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return decodeUtf16(bytes, 'utf-16be');
  try {
    // The decoder removes the byte-order mark unless `ignoreBOM` is set.
    const text = new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    if (!looksLikeUtf16(bytes)) return text;
  } catch {
    if (!looksLikeUtf16(bytes)) throw notUtf8(bytes);
  }
  throw new TextEncodingError('looks like UTF-16 without a byte-order mark; save it as UTF-8', 1);
}

function decodeUtf16(bytes: Uint8Array, encoding: 'utf-16le' | 'utf-16be'): string {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new TextEncodingError(`begins with a byte-order mark of ${encoding.toUpperCase()} but is not valid; save it as UTF-8`, 1);
  }
}

/** Every second byte of ASCII text in UTF-16 is zero. */
function looksLikeUtf16(bytes: Uint8Array): boolean {
  if (bytes.length < 4 || bytes.length % 2 !== 0) return false;
  const [a, b, c, d] = bytes;
  return (a === 0 && c === 0 && b !== 0 && d !== 0) || (b === 0 && d === 0 && a !== 0 && c !== 0);
}

function notUtf8(bytes: Uint8Array): TextEncodingError {
  const offset = firstInvalidByte(bytes);
  let line = 1;
  for (let at = 0; at < offset; at++) if (bytes[at] === 0x0a || (bytes[at] === 0x0d && bytes[at + 1] !== 0x0a)) line += 1;
  const byte = `0x${(bytes[offset] ?? 0).toString(16).toUpperCase().padStart(2, '0')}`;
  const reason = `illegal UTF-8 encoding: byte ${byte} in line ${line}; it may be saved as Windows-1252 or Latin-1: save it as UTF-8`;
  return new TextEncodingError(reason, line);
}

/** The position of the first byte that cannot be decoded. It is found by binary search, because decoders do not report it. */
function firstInvalidByte(bytes: Uint8Array): number {
  let decoded = '';
  let invalid = bytes.length + 1;
  for (let valid = 0; invalid - valid > 1; ) {
    const middle = (valid + invalid) >>> 1;
    try {
      // In streaming mode, a character that is cut off at the end of the prefix is not an error.
      decoded = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes.subarray(0, middle), { stream: true });
      valid = middle;
    } catch {
      invalid = middle;
    }
  }
  return new TextEncoder().encode(decoded).length;
}
