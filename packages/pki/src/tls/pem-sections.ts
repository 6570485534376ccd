import { decodeText } from '@lictor/protocol/internal';

/** One section of a file from `BEGIN` to `END`. It may be damaged. */
export interface PemSection {
  /** The label of the section: `CERTIFICATE`, `EC PRIVATE KEY`. */
  readonly label: string;
  /** The line of the file on which the section begins, counted from 1. */
  readonly line: number;
  /** Undefined when the section has no end or invalid base64. */
  readonly der: Buffer | undefined;
  readonly hasEnd: boolean;
  /** Whether the body is encrypted with a passphrase (RFC 1421, section 4.6.1.1). */
  readonly isEncrypted: boolean;
}

const BEGIN = /-----BEGIN ([A-Z0-9][A-Z0-9 ]{0,62})-----/g;
const HEADERS = /^\s*(?:[A-Za-z0-9-]+:[^\n]*(?:\n[ \t][^\n]*)*\n)+/;
const BASE64 = /^[A-Za-z0-9+/]+={0,2}$/;

/**
 * Finds all sections of a file in order. Text between sections, which `openssl x509 -text`, Vault and certificate bundles write, is
 * skipped, as RFC 7468 allows. Unlike `decodePem`, it accepts damaged sections, so that callers can report the exact problem.
 */
export function findPemSections(bytes: Uint8Array): readonly PemSection[] {
  const text = pemText(bytes);
  const begins = [...text.matchAll(BEGIN)];
  let line = 1;
  let counted = 0;
  return begins.map((begin, position) => {
    line += countLines(text, counted, begin.index);
    counted = begin.index;
    const [{ length }, label = ''] = begin;
    const rest = text.slice(begin.index + length, begins[position + 1]?.index);
    const end = rest.indexOf(`-----END ${label}-----`);
    const body = end < 0 ? '' : rest.slice(0, end);
    const isEncrypted = label === 'ENCRYPTED PRIVATE KEY' || /^Proc-Type:\s*4,\s*ENCRYPTED/im.test(body);
    return { label, line, hasEnd: end >= 0, isEncrypted, der: decodeBase64(body.replace(HEADERS, '')) };
  });
}

/** Decodes as latin1: PEM is ASCII, and comments in other encodings must not cause errors. */
function pemText(bytes: Uint8Array): string {
  try {
    return decodeText(bytes);
  } catch {
    return Buffer.from(bytes).toString('latin1');
  }
}

function decodeBase64(body: string): Buffer | undefined {
  const base64 = body.replaceAll(/\s+/g, '');
  return base64.length % 4 === 0 && BASE64.test(base64) ? Buffer.from(base64, 'base64') : undefined;
}

function countLines(text: string, from: number, to: number): number {
  let lines = 0;
  for (let at = text.indexOf('\n', from); at >= 0 && at < to; at = text.indexOf('\n', at + 1)) lines += 1;
  return lines;
}
