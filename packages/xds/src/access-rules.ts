import type { Steps } from '@lictor/base';
import type { InboundSnapshot, ProxySnapshot } from '@lictor/protocol/internal';
import type { Resources } from './proto/index.ts';
import { authorizeConnections, authorizeRequests } from './resources/inbound.ts';
import { ResourceSet } from './resources/resource-set.ts';
import { addOwnRoots, inboundTls } from './resources/tls.ts';

/**
 * Builds the secrets and filters from which listeners take their certificates and intentions. They depend on no setting that can fail, and
 * cover both TCP and HTTP, so they also fit a listener that Envoy has kept from a configuration that this agent has never seen.
 */
export function* buildAccessRules(snapshot: ProxySnapshot): Steps<Resources> {
  const set = new ResourceSet(snapshot, true);
  addOwnRoots(set);
  for (const { Service, Leaf, Inbound } of snapshot.Gateway?.Terminated ?? [snapshot]) {
    inboundTls(set, Leaf, Inbound, false);
    authorizeConnections(set, Service, Inbound, []);
    yield;
    authorizeRequests(set, Service, Inbound, {});
    yield;
  }
  return set.finish();
}

/**
 * Returns an earlier snapshot with the intentions and certificates of the newest. When another setting of the newest snapshot is unusable,
 * this still gives Envoy a new listener, which drains the connections that are now denied.
 */
export function withAccessRulesOf(newest: ProxySnapshot, earlier: ProxySnapshot): ProxySnapshot {
  const linked = new Map(newest.Gateway?.Terminated.map((service) => [service.ServerName, service]));
  const Gateway = earlier.Gateway && {
    ...earlier.Gateway,
    Terminated: earlier.Gateway.Terminated.flatMap((service) => {
      const now = linked.get(service.ServerName);
      return now === undefined ? [] : { ...service, Leaf: now.Leaf, Inbound: withIntentionsOf(now.Inbound, service.Inbound) };
    }),
  };
  const { Leaf, Roots, Inbound } = newest;
  return { ...earlier, Leaf, Roots, Inbound: withIntentionsOf(Inbound, earlier.Inbound), ...(Gateway && { Gateway }) };
}

function withIntentionsOf(newest: InboundSnapshot, { Protocol, Config, ServiceDefaults }: InboundSnapshot): InboundSnapshot {
  return { ...newest, Protocol, Config, ServiceDefaults };
}
