import { joinHostPort } from '@lictor/base';
import { findMeshGateways, wanAddressOf } from '../queries/peering-addresses.ts';
import type { StateStore } from '../state/store.ts';
import type { StateReader } from '../state/types.ts';
import type { GatewayFederation } from './types.ts';

/** Announces the gateways that lead to this datacenter's servers, now and when they change. @returns a function that stops it */
export function announceLocalGateways(store: StateStore, federation: Pick<GatewayFederation, 'announce'>): () => void {
  const announce = () => {
    const reader = store.reader();
    federation.announce(findServerGateways(reader));
    return reader.dependencies();
  };
  const waiter = store.notifier.wait(announce(), () => store.notifier.renew(waiter, announce()));
  return () => store.notifier.leave(waiter);
}

/**
 * Returns the WAN addresses of the healthy federation gateways. When none is healthy it returns all, because health checks lag behind a
 * gateway that has just started.
 */
function findServerGateways(reader: StateReader): readonly string[] {
  const all = findMeshGateways(reader).filter(({ Service }) => Service.Meta?.['consul-wan-federation'] === '1');
  const healthy = all.filter(({ Checks }) => Checks.every(({ Status }) => Status !== 'critical'));
  const addresses = (healthy.length > 0 ? healthy : all).map(wanAddressOf).map(({ host, port }) => joinHostPort(host, port));
  return [...new Set(addresses)].sort();
}
