import { encodeDer, Oid, write } from '../der/index.ts';
import { KEY_USAGES, type KeyUsage } from './extensions.ts';
import { encodeSubjectAltNames, type SubjectAltNames } from './san.ts';

/** The tag of a DNS name in a GeneralName. */
const DNS_NAME = 2;

export function keyUsageExtension(usages: readonly KeyUsage[]): write.DerValue {
  return extension(Oid.keyUsage, true, write.namedBits(usages.map((usage) => KEY_USAGES.indexOf(usage))));
}

/** The usages for clients and servers, in Consul's order. */
export function leafExtKeyUsageExtension(): write.DerValue {
  return extKeyUsageExtension(['clientAuth', 'serverAuth']);
}

export function extKeyUsageExtension(usages: readonly ('clientAuth' | 'serverAuth')[]): write.DerValue {
  return extension(Oid.extKeyUsage, false, write.sequence(...usages.map((usage) => write.oid(Oid[usage]))));
}

/**
 * Name constraints: the domains that the CA's certificates may contain. The extension is critical, because software that does not support
 * it must not trust the CA (RFC 5280 section 4.2.1.10).
 */
export function permittedDomainsExtension(domains: readonly string[]): write.DerValue {
  const subtrees = domains.map((domain) => write.sequence(write.contextPrimitive(DNS_NAME, Buffer.from(domain, 'latin1'))));
  return extension(Oid.nameConstraints, true, write.sequence(write.contextConstructed(0, ...subtrees)));
}

/** `cA` is omitted when it is false, because that is its default (X.690 section 11.5). */
export function basicConstraintsExtension(isCa: boolean, pathLength?: number): write.DerValue {
  const parts = isCa ? [write.boolean(true)] : [];
  if (pathLength !== undefined) parts.push(write.integer(pathLength));
  return extension(Oid.basicConstraints, true, write.sequence(...parts));
}

export function subjectKeyIdExtension(keyId: Uint8Array): write.DerValue {
  return extension(Oid.subjectKeyIdentifier, false, write.octetString(keyId));
}

export function authorityKeyIdExtension(keyId: Uint8Array): write.DerValue {
  return extension(Oid.authorityKeyIdentifier, false, write.sequence(write.contextPrimitive(0, keyId)));
}

/** It must be critical when the subject is empty (RFC 5280 section 4.2.1.6). @throws PkiError invalid-san */
export function subjectAltNameExtension(names: Partial<SubjectAltNames>, critical: boolean): write.DerValue {
  return extension(Oid.subjectAltName, critical, encodeSubjectAltNames(names));
}

function extension(oid: string, critical: boolean, value: write.DerValue): write.DerValue {
  return rawExtension(oid, critical, encodeDer(value));
}

/** An extension whose value is encoded already, such as one of another certificate. */
export function rawExtension(oid: string, critical: boolean, value: Uint8Array): write.DerValue {
  const flag = critical ? [write.boolean(true)] : [];
  return write.sequence(write.oid(oid), ...flag, write.octetString(value));
}
