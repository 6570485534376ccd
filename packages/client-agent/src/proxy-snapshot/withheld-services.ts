import { foldName } from '@lictor/protocol/internal';
import type { SnapshotReads } from './reads.ts';

interface GatewayEntry {
  readonly Services?: readonly { readonly Name: string }[];
  readonly Listeners?: readonly Pick<GatewayEntry, 'Services'>[];
}

/**
 * Notes that the servers have withheld services of an ingress or terminating gateway from its token. The log names those that the gateway's config
 * entry lists. Those that a wildcard would have matched are unknown to the agent too.
 * @param served the services that the token may read
 */
export function noteWithheldServices(
  kind: 'ingress-gateway' | 'terminating-gateway',
  gateway: string,
  served: readonly string[],
  { read, token, config, omissions }: SnapshotReads,
): void {
  const permission = kind === 'terminating-gateway' ? 'service:write' : 'service:read';
  omissions?.add(`services of ${kind}/${gateway} that it may not read`, `${permission} for them`);
  const options = { token, datacenter: config.datacenter };
  const entry = read('ConfigEntry.Get', { kind, name: gateway }, options).value as GatewayEntry | null | undefined;
  const listed = [entry, ...(entry?.Listeners ?? [])].flatMap((part) => part?.Services ?? []);
  const known = new Set(['*', ...served.map(foldName)]);
  for (const { Name: service } of listed.filter(({ Name }) => !known.has(foldName(Name)))) {
    // The entry may be newer than `served`, so the servers have to confirm that they hide the service.
    if (read('Health.ServiceNodes', { service }, options).isFiltered === true)
      omissions?.addHidden(`the service ${service}`, `${permission} for it`);
  }
}
