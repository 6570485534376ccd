import { type CompiledIntentions, compileIntentions } from '@lictor/mesh/internal';
import { foldName, type InboundSnapshot, WILDCARD } from '@lictor/protocol/internal';
import { escapePattern } from './condition.ts';

/** The service names that a certificate can have. */
const CERTIFIABLE = /^[\w.-]{1,256}$/;

/**
 * A pattern for the SPIFFE IDs of exactly the services that may open a TCP connection, for use in the TLS handshake. Envoy's RBAC filter decides
 * only when the caller sends its first byte, so a denied caller that stays silent would read all that the service sends by itself.
 */
export function admittedCallers(inbound: InboundSnapshot, trustDomain: string, peer = ''): string {
  return serviceIdPattern(admittedNames(inbound, peer), trustDomain);
}

/** A pattern for the names of the services of one cluster that may open a TCP connection. */
export function admittedNames(inbound: InboundSnapshot, peer: string): string {
  const names = new Set(inbound.Intentions.map(({ SourceName }) => foldName(SourceName)));
  const compiled = compileInbound(inbound);
  const isAllowed = (name: string): boolean => compiled.decide({ name, peer }).verdict === 'allow';
  const allowsOthers = isAllowed(WILDCARD);
  const exceptions = [...names].filter((name) => CERTIFIABLE.test(name) && isAllowed(name) !== allowsOthers);
  return `(?i:${allowsOthers ? anyNameBut(exceptions) : exceptions.map(escapePattern).join('|')})`;
}

export function compileInbound({ Intentions, DefaultAllow, Audit }: InboundSnapshot): CompiledIntentions {
  const destination = Intentions.find(({ DestinationName }) => DestinationName !== WILDCARD)?.DestinationName ?? WILDCARD;
  return compileIntentions(destination, Intentions, { defaultVerdict: DefaultAllow ? 'allow' : 'deny', audit: Audit });
}

export function serviceIdPattern(namePattern: string, trustDomain: string, datacenterPattern = '[^/]+'): string {
  return `spiffe://${escapePattern(trustDomain)}/ns/default/dc/${datacenterPattern}/svc/${namePattern}`;
}

/**
 * A pattern for every name except these, because RE2 has no negation. Any other name is a proper prefix of one of them, or differs from all
 * in some character.
 */
function anyNameBut(names: readonly string[]): string {
  const byFirst = Map.groupBy(names.filter(Boolean), (name) => name.charAt(0));
  const differsHere = `[^/${[...byFirst.keys()].join('').replace('-', '\\-')}][^/]*`;
  const differsLater = [...byFirst].map(([first, group]) => escapePattern(first) + anyNameBut(group.map((name) => name.slice(1))));
  return `(?:${[differsHere, ...differsLater].join('|')})${names.includes('') ? '' : '?'}`;
}
