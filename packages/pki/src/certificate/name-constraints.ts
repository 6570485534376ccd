import { contextConstructedTag, contextTag, DerReader, enterSingle, malformed, Oid, Tag } from '../der/index.ts';
import type { ParsedCertificate } from './parse.ts';

const PERMITTED = contextConstructedTag(0);
const EXCLUDED = contextConstructedTag(1);
const DNS_NAME = contextTag(2);
const URI = contextTag(6);
const MAX_DOMAINS = 128;

/**
 * The domains that certificates of a CA may contain; undefined for any. It is used for error messages when a certificate is requested;
 * OpenSSL enforces the constraints.
 * @throws PkiError invalid-der
 */
export function permittedDomainsOf(ca: ParsedCertificate): readonly string[] | undefined {
  return subtreesOf(ca, PERMITTED, DNS_NAME);
}

/**
 * Whether certificates of a CA may contain URIs with this host. Unlike for DNS names, a constraint matches only the host itself, or with a
 * leading dot only its subdomains (RFC 5280 section 4.2.1.10).
 * @throws PkiError invalid-der
 */
export function permitsUriHost(ca: ParsedCertificate, host: string): boolean {
  const matches = (domain: string): boolean =>
    domain.startsWith('.') ? host.endsWith(domain.toLowerCase()) : host === domain.toLowerCase();
  return subtreesOf(ca, PERMITTED, URI)?.some(matches) !== false && subtreesOf(ca, EXCLUDED, URI)?.some(matches) !== true;
}

function subtreesOf(ca: ParsedCertificate, listTag: number, nameTag: number): readonly string[] | undefined {
  const extension = ca.extensions.raw.get(Oid.nameConstraints);
  if (extension === undefined) return undefined;
  const lists = enterSingle(extension.value);
  const list = [lists.readOptional(PERMITTED), lists.readOptional(EXCLUDED)].find((each) => each?.tag === listTag);
  if (list === undefined) return undefined;
  const reader = new DerReader(list.content);
  const domains: string[] = [];
  for (let count = 0; !reader.isAtEnd; count++) {
    if (count === MAX_DOMAINS) throw malformed('too many name constraints');
    const { tag, content } = reader.enter(Tag.sequence).readAny();
    if (tag === nameTag) domains.push(content.toString('latin1'));
  }
  return domains.length > 0 ? domains : undefined;
}

/**
 * Whether the domains permit a DNS name. A domain permits itself and its subdomains, the empty domain permits all names (RFC 5280 section
 * 4.2.1.10).
 */
export function permitsDnsName(domains: readonly string[], name: string): boolean {
  const wanted = name.toLowerCase();
  return domains.some((domain) => {
    const bare = domain.toLowerCase().replace(/^\./, '');
    return bare === '' || wanted === bare || wanted.endsWith(`.${bare}`);
  });
}
