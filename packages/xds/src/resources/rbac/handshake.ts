import { evaluateIntention } from '@lictor/mesh';
import { foldName, type InboundSnapshot, WILDCARD } from '@lictor/protocol';
import { escapePattern } from './condition.ts';

/** No certificate has another name. */
const CERTIFIABLE = /^[\w.-]{1,256}$/;

/**
 * A pattern for the SPIFFE IDs of exactly the services that may open a TCP connection, for use in the TLS handshake. Envoy's RBAC filter decides
 * only when the caller sends its first byte, so a denied caller that stays silent would read all that the service sends by itself.
 */
export function admittedCallers({ Intentions, DefaultAllow }: InboundSnapshot, trustDomain: string, peer = ''): string {
  const bySource = Map.groupBy(Intentions, ({ SourceName }) => foldName(SourceName));
  const destination = Intentions.find(({ DestinationName }) => DestinationName !== WILDCARD)?.DestinationName ?? WILDCARD;
  const isAllowed = (name: string): boolean => {
    const intentions = [name, WILDCARD].flatMap((source) => bySource.get(source) ?? []);
    return (
      evaluateIntention({ source: { name, peer }, destination, intentions, defaultVerdict: DefaultAllow ? 'allow' : 'deny' }).verdict ===
      'allow'
    );
  };
  const allowsOthers = isAllowed(WILDCARD);
  const exceptions = [...bySource.keys()].filter((name) => CERTIFIABLE.test(name) && isAllowed(name) !== allowsOthers);
  return serviceIdPattern(`(?i:${allowsOthers ? anyNameBut(exceptions) : exceptions.map(escapePattern).join('|')})`, trustDomain);
}

export function serviceIdPattern(namePattern: string, trustDomain: string, datacenterPattern = '[^/]+'): string {
  return `spiffe://${escapePattern(trustDomain)}/ns/default/dc/${datacenterPattern}/svc/${namePattern}`;
}

/** RE2 has no negation. Another name either ends before these do, or differs from all of them in some character. */
function anyNameBut(names: readonly string[]): string {
  const byFirst = Map.groupBy(names.filter(Boolean), (name) => name.charAt(0));
  const differsHere = `[^/${[...byFirst.keys()].join('').replace('-', '\\-')}][^/]*`;
  const differsLater = [...byFirst].map(([first, group]) => escapePattern(first) + anyNameBut(group.map((name) => name.slice(1))));
  return `(?:${[differsHere, ...differsLater].join('|')})${names.includes('') ? '' : '?'}`;
}
