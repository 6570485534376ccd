import { representedBy } from '@lictor/mesh/internal';
import { isSameName } from '@lictor/protocol/internal';
import type { ListedProxy } from './registrations.ts';

/**
 * Drains each proxy after the proxies that call it, because a request in progress may still need a service of the same process. A cycle of
 * callers is broken at an arbitrary place.
 * @param overdue Resolves when no proxy may wait for its callers any longer
 */
export async function drainCallersFirst(
  proxies: readonly ListedProxy[],
  overdue: Promise<void>,
  drain: (proxy: ListedProxy) => Promise<void>,
): Promise<void> {
  const drains = new Map<ListedProxy, Promise<void>>();
  const visit = (callee: ListedProxy): Promise<void> => {
    if (!drains.has(callee)) {
      // A cycle leads back to this entry, and so does not wait.
      drains.set(callee, Promise.resolve());
      const callers = proxies.filter((caller) => mayCall(caller, callee)).map(visit);
      const turn = Promise.race([Promise.all(callers), overdue]);
      const drained = turn.then(() => drain(callee));
      drains.set(callee, drained);
    }
    return drains.get(callee)!;
  };
  await Promise.all(proxies.map(visit));
}

/** Whether two proxies listen for their upstreams at the same port or socket. */
export function shareUpstreamAddress(a: ListedProxy, b: ListedProxy): boolean {
  const addressesOf = ({ Proxy }: ListedProxy) => new Set(Proxy.Upstreams.map((each) => each.LocalBindSocketPath || each.LocalBindPort));
  return !addressesOf(a).isDisjointFrom(addressesOf(b));
}

function mayCall(caller: ListedProxy, callee: ListedProxy): boolean {
  if (callee.Kind === 'mesh-gateway' || callee.Kind === 'terminating-gateway') return caller.Proxy.Upstreams.length > 0;
  return caller.Proxy.Upstreams.some(({ DestinationName }) => isSameName(DestinationName, representedBy(callee)));
}
