import type { InboundSnapshot, ProxySnapshot } from '@lictor/protocol/internal';

/**
 * Returns an earlier snapshot with the intentions and certificates of the newest. When another setting of the newest snapshot is unusable,
 * this is how they still reach Envoy.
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
