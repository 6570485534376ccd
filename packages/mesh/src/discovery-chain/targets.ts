import type { ChainTarget } from '@lictor/protocol/internal';

export const DEFAULT_CONNECT_TIMEOUT_MS = 5000;

/** Whether callers in `datacenter` should reach the target through a mesh gateway. */
export function wantsGateway({ Datacenter, MeshGateway: { Mode } }: ChainTarget, datacenter: string): boolean {
  return (Datacenter ?? datacenter) !== datacenter && (Mode === 'local' || Mode === 'remote');
}
