import { fields } from '@lictor/mesh/internal';
import { refuse, type VerifiedIdentity, type Verifier } from '../verifier.ts';
import type { Claims } from './signature.ts';

const SELECTORS = fields({
  value: { kind: 'map', value: { kind: 'string' } },
  list: { kind: 'map', value: { kind: 'list', item: { kind: 'string' } } },
});

/** Maps the name or JSON pointer of a claim to its name in binding rules. */
type Mapping = Readonly<Record<string, string>>;
type Mappings = Readonly<Record<'ClaimMappings' | 'ListClaimMappings', Mapping>>;

/** Returns the selectors and variables that binding rules can use. @throws LictorError when two claims are mapped to one name */
export function describeMappings(mappings: Mappings): Pick<Verifier, 'selectors' | 'variableNames'> {
  for (const setting of ['ClaimMappings', 'ListClaimMappings'] as const) {
    const seen = new Set<string>();
    for (const name of Object.values(mappings[setting])) {
      if (seen.has(name)) refuse(`${setting} contains multiple mappings for key ${JSON.stringify(name)}`);
      seen.add(name);
    }
  }
  return { selectors: SELECTORS, variableNames: Object.values(mappings.ClaimMappings).map((name) => `value.${name}`) };
}

export function identityOfClaims(claims: Claims, { ClaimMappings, ListClaimMappings }: Mappings): VerifiedIdentity {
  const values = mapClaims(claims, ClaimMappings, toText);
  const lists = mapClaims(claims, ListClaimMappings, (claim, source) => [claim].flat().flatMap((item) => toText(item, source) || []));
  return {
    fields: { value: Object.fromEntries(values), list: Object.fromEntries(lists) },
    variables: new Map(Object.values(ClaimMappings).map((name) => [`value.${name}`, values.get(name) ?? ''])),
  };
}

export function hasMappedClaims(claims: Claims, { ClaimMappings, ListClaimMappings }: Mappings): boolean {
  return Object.keys({ ...ClaimMappings, ...ListClaimMappings }).every((source) => findClaim(claims, source) !== undefined);
}

function mapClaims<T>(claims: Claims, mapping: Mapping, convert: (claim: unknown, source: string) => T): Map<string, T> {
  const mapped = new Map<string, T>();
  for (const [source, name] of Object.entries(mapping)) {
    const claim = findClaim(claims, source);
    if (claim !== undefined) mapped.set(name, convert(claim, source));
  }
  return mapped;
}

function findClaim(claims: Claims, source: string): unknown {
  return stepsOf(source).reduce<unknown>(member, claims) ?? undefined;
}

/** A source that begins with a slash is a JSON pointer (RFC 6901). */
function stepsOf(source: string): readonly string[] {
  const [first, ...steps] = source.split('/');
  return first === '' && steps.length > 0 ? steps.map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~')) : [source];
}

function member(owner: unknown, name: string): unknown {
  const isMember = typeof owner === 'object' && owner !== null && Object.prototype.propertyIsEnumerable.call(owner, name);
  return isMember ? Reflect.get(owner, name) : undefined;
}

function toText(claim: unknown, source: string): string {
  if (typeof claim === 'string' || typeof claim === 'boolean') return String(claim);
  // A number above 2^53 has lost digits in parsing, and could equal the ID of another user.
  if (typeof claim === 'number' && Number.isSafeInteger(Math.trunc(claim))) return String(Math.trunc(claim));
  return refuse(`error converting claim '${source}' to string: it must be text, a boolean, or a number below 2^53`);
}
