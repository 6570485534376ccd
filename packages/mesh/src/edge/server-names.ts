import type { EdgeListener, EdgeVirtualHost } from '@lictor/protocol/internal';
import { completeDomains, createHostTable, withoutPort } from './hosts.ts';
import { tlsParametersOf } from './settings.ts';

type NamedListener = NonNullable<EdgeListener['ByServerName']>[number];

/** Joins the listeners of a port among which the TLS server name chooses. Each serves only the hosts that would choose it too. */
export function byServerName(Port: number, listeners: readonly NamedListener[]): EdgeListener {
  const names = listeners.map(({ ServerName }) => ServerName);
  const ownerOf = createHostTable(names.map((name) => [name, name] as const));
  const hostsOf = ({ ServerName, VirtualHosts }: NamedListener): readonly EdgeVirtualHost[] => {
    const own = VirtualHosts.filter(({ Name }) => ownerOf(withoutPort(Name)) === ServerName);
    const narrower = ServerName.startsWith('*') ? names.filter((name) => name.endsWith(ServerName.slice(1))) : [];
    const others = [...narrower, '*'].map((name) => ({ ...emptyHost(name), IsMisdirected: true }));
    return completeDomains([...own, emptyHost(ServerName), ...others], Port);
  };
  const ByServerName = listeners.map((listener) => ({
    ...listener,
    // The server name has chosen the listener already, so a proxy chooses among its certificates by the names in them.
    Certificates: listener.Certificates.map((certificate) => ({ ...certificate, ServerNames: [] })),
    VirtualHosts: listener.Protocol === 'tcp' ? [] : hostsOf(listener),
  }));
  return { Port, Protocol: 'tcp', TLS: tlsParametersOf([]), Certificates: [], Service: '', VirtualHosts: [], ByServerName };
}

function emptyHost(Name: string): EdgeVirtualHost {
  return { Name, Domains: [Name], Rules: [] };
}
