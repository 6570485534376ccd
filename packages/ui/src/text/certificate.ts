import type { CertificateLife } from '@lictor/protocol/internal';

// Browsers have no parser of certificates, and that of `@lictor/pki` needs Node. This one only displays what the servers have verified.

const VERSION_TAG = 0xa0;
const UTC_TIME_TAG = 0x17;

interface DerValue {
  readonly tag: number;
  /** One character for each byte. */
  readonly content: string;
}

export interface CertificateSummary extends CertificateLife {
  /** The encoded public key, which is only good for comparisons. */
  readonly publicKey: string;
}

/** Reads the first certificate of a PEM text (RFC 5280, section 4.1). Returns undefined when there is none. */
export function readCertificate(pem: string): CertificateSummary | undefined {
  try {
    const der = atob(/-----BEGIN CERTIFICATE-----([^-]*)/.exec(pem)?.[1] ?? '');
    const fields = valuesIn(valuesIn(valuesIn(der)[0]?.content)[0]?.content).filter(({ tag }) => tag !== VERSION_TAG);
    const [_serial, _algorithm, _issuer, validity, _subject, key] = fields;
    const [notBeforeMs, notAfterMs] = valuesIn(validity?.content).map(toTimeMs);
    if (key === undefined || notBeforeMs === undefined || !notAfterMs) return undefined;
    return { notBeforeMs, notAfterMs, publicKey: key.content };
  } catch {
    return undefined;
  }
}

function valuesIn(bytes = ''): DerValue[] {
  const values: DerValue[] = [];
  for (let at = 0; at < bytes.length; ) {
    const tag = bytes.charCodeAt(at++);
    const first = bytes.charCodeAt(at++);
    let length = first < 0x80 ? first : 0;
    for (let count = first - 0x80; count > 0; count--) length = length * 256 + bytes.charCodeAt(at++);
    values.push({ tag, content: bytes.slice(at, at + length) });
    at += length;
  }
  return values;
}

/** A UTCTime has two digits for the years from 1950 to 2049. */
function toTimeMs({ tag, content }: DerValue): number {
  const century = content < '50' ? '20' : '19';
  const digits = tag === UTC_TIME_TAG ? century + content : content;
  return Date.parse(digits.replace(/^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/, '$1-$2-$3T$4:$5:$6Z'));
}
