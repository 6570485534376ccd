import { createPrivateKey, X509Certificate } from 'node:crypto';
import { decodeText } from '@lictor/protocol/internal';

const DER_SEQUENCE = 0x30;

/** Descriptions by the label of the first PEM section. */
const KINDS: Readonly<Record<string, string>> = {
  CERTIFICATE: 'holds a certificate',
  'TRUSTED CERTIFICATE': 'holds a certificate in OpenSSL\'s own "TRUSTED" form (`openssl x509 -in FILE` writes the usual one)',
  'CERTIFICATE REQUEST': 'holds a certificate request, which no CA has signed yet',
  'NEW CERTIFICATE REQUEST': 'holds a certificate request, which no CA has signed yet',
  'PUBLIC KEY': 'holds a public key',
  'RSA PUBLIC KEY': 'holds a public key',
  'OPENSSH PRIVATE KEY': 'holds a private key in the form of OpenSSH (`ssh-keygen -p -m PEM -f FILE` writes the usual one)',
  'X509 CRL': 'holds a list of revoked certificates',
  PKCS7: 'holds a PKCS #7 bundle (`openssl pkcs7 -print_certs -in FILE` writes its certificates as PEM)',
};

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

/** The error message for a file without `wanted`. It describes what the file contains instead. */
export function describeMissingPem(file: string, bytes: Uint8Array, wanted: 'certificate' | 'private key'): string {
  return `${file} ${describeContent(bytes)}: a ${wanted} in PEM is needed`;
}

/** Describes a file's content. The result continues a sentence that begins with the file's name. */
function describeContent(bytes: Uint8Array): string {
  if (Buffer.from(bytes).toString('latin1').trim() === '') return 'is empty';
  if (isDer(bytes, bytes.length)) return describeDer(bytes);
  const [first] = findPemSections(bytes);
  if (first !== undefined) return KINDS[first.label] ?? (isKeyLabel(first.label) ? 'holds a private key' : `holds a PEM "${first.label}"`);
  return `holds no PEM text ("-----BEGIN ...")${encodingProblem(bytes)}`;
}

export function isKeyLabel(label: string): boolean {
  return label === 'PRIVATE KEY' || label.endsWith(' PRIVATE KEY');
}

/** Whether the file starts with a DER sequence: its length matches the file's, or is too large for the short form (X.690 section 8.1.3). */
function isDer([tag, length = 0]: Uint8Array, size: number): boolean {
  return tag === DER_SEQUENCE && (length > 0x80 || length === size - 2);
}

function describeDer(bytes: Uint8Array): string {
  if (succeeds(() => new X509Certificate(bytes))) {
    return 'holds a certificate in the binary form DER (`openssl x509 -inform der -in FILE` converts it)';
  }
  const key = Buffer.from(bytes);
  if ((['pkcs8', 'pkcs1', 'sec1'] as const).some((type) => succeeds(() => createPrivateKey({ key, format: 'der', type })))) {
    return 'holds a private key in the binary form DER (`openssl pkey -inform der -in FILE` converts it)';
  }
  return 'is binary, such as PKCS #12 (.pfx, .p12) (`openssl pkcs12 -nodes -in FILE` converts that)';
}

function encodingProblem(bytes: Uint8Array): string {
  try {
    decodeText(bytes);
    return '';
  } catch (error) {
    return error instanceof Error ? `; ${error.message}` : '';
  }
}

function succeeds(action: () => unknown): boolean {
  try {
    action();
    return true;
  } catch {
    return false;
  }
}
