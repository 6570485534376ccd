import { lookup } from 'node:dns';
import type { LookupFunction, Socket } from 'node:net';
import type { Instance } from '@lictor/traffic';

/** RFC 2606 reserves this domain, so an alias is never the name of a real host. */
const ALIAS_SUFFIX = '.invalid';

interface Address {
  readonly host: string;
  readonly port: number;
  readonly lookup?: LookupFunction;
}

/**
 * The address under which grpc-js keeps its connection to an instance. A gateway stands for several services at one address, and each connection
 * reaches only the one that its TLS server name has chosen. Such an instance therefore gets a host name of its own, which `net.connect` resolves
 * by the address's `lookup`. When a resolver moves to another service behind the same gateway, grpc-js then drains the former connection.
 */
export function addressOf(instance: Instance): Address {
  const { host, port } = instance;
  const alias = aliasOf(instance);
  return alias === undefined ? { host, port } : { host: alias, port, lookup: (_alias, options, done) => lookup(host, options, done) };
}

/** The instances that a connection to one of these addresses may be meant for. All of them have the same TLS server name. */
export function instancesAt(socket: Socket, instances: readonly Instance[]): Instance[] {
  // Node keeps the name that a socket was connected to in this field, which `tls.connect` reads too.
  const name = '_host' in socket && typeof socket._host === 'string' && socket._host.endsWith(ALIAS_SUFFIX) ? socket._host : undefined;
  return instances.filter((instance) => instance.port === socket.remotePort && aliasOf(instance) === name);
}

function aliasOf({ host, serverName }: Instance): string | undefined {
  return serverName === undefined ? undefined : `${serverName}.at.${host.replaceAll(':', '-')}${ALIAS_SUFFIX}`;
}
