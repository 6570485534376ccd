import asn1 from 'node-forge/lib/asn1.js';
import { DerReader, isConstructed, malformed } from './reader.ts';

/** The nesting limit. Certificates and requests have about nine levels. */
const MAX_DEPTH = 16;

/**
 * Checks with two independent parsers that `bytes` is one element with canonical encoding: our strict reader walks it with a depth limit
 * (CVE-2025-66031), then forge must parse it and encode it to the same bytes (CVE-2025-12816).
 * @throws PkiError invalid-der
 */
export function checkCanonical(bytes: Buffer): void {
  const reader = new DerReader(bytes);
  walk(reader, 1, true);
  const input = bytes.toString('latin1');
  let again: string;
  try {
    const value = asn1.fromDer(input, { strict: true, parseAllBytes: true, decodeBitStrings: false, maxDepth: MAX_DEPTH * 2 });
    again = asn1.toDer(value).getBytes();
  } catch {
    throw malformed('not readable by the second parser');
  }
  if (again !== input) throw malformed('not canonical');
}

function walk(reader: DerReader, depth: number, isRoot: boolean): void {
  if (depth > MAX_DEPTH) throw malformed('nested too deep');
  do {
    const element = reader.readAny();
    if (isRoot) reader.end();
    if (isConstructed(element.tag) && element.content.length > 0) walk(new DerReader(element.content), depth + 1, false);
  } while (!reader.isAtEnd);
}
