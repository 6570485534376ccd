import type { InboundSnapshot } from '@lictor/protocol/internal';
import { type HttpFilter, namedConfig } from '../proto/index.ts';
import { jwtFilters } from './jwt.ts';
import { JWT_FILTER } from './rbac/claims.ts';
import { JOIN_FILTER, joinHeaderLines } from './rbac/headers.ts';
import type { RbacScope } from './rbac/origins.ts';
import { rbacRules } from './rbac/rules.ts';
import type { ResourceSet } from './resource-set.ts';

/** These two do nothing. They keep their places in the listener, so that it stays the same when an intention begins to need them. */
const NO_TOKENS = namedConfig(JWT_FILTER, 'envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication', {});
const NO_JOINING = namedConfig(JOIN_FILTER, 'envoy.extensions.filters.http.lua.v3.Lua', {});

/**
 * The HTTP filters that enforce a service's intentions. Where Envoy discovers them, it applies a change to the next request of every connection,
 * and answers 500 while one of them is missing. Rules for each route would not do, because the providers of tokens cannot be given there.
 * @param service the service in whose name the proxy accepts calls
 */
export function intentionFilters(
  set: ResourceSet,
  service: string,
  inbound: InboundSnapshot,
  subject: RbacScope['subject'],
): readonly HttpFilter[] {
  const rules = rbacRules(inbound, {
    trustDomain: set.snapshot.Roots.TrustDomain,
    datacenter: set.snapshot.Datacenter,
    subject,
  });
  const rbac = namedConfig('envoy.filters.http.rbac', 'envoy.extensions.filters.http.rbac.v3.RBAC', rules);
  const tokens = jwtFilters(set, inbound.JwtProviders);
  const joining = joinHeaderLines(inbound.Intentions);
  if (!set.discoversFilters) return [...tokens, ...joining, rbac];
  // A discovered filter has the name of its resource. A sidecar keeps Envoy's names, by which extensions choose their places.
  const prefix = set.registration.Kind === 'connect-proxy' ? '' : `${service}/`;
  return [tokens[0] ?? NO_TOKENS, joining[0] ?? NO_JOINING, rbac].map(({ name, typed_config }) => ({
    name: set.add('filters', `${prefix}${name}`, { typed_config }),
    config_discovery: { config_source: set.ads, type_urls: [typed_config!['@type']] },
  }));
}
