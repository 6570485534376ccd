import { decode, type Upstream, upstream as upstreamSchema } from '@lictor/protocol/internal';
import type { Parser } from './annotation-reader.ts';
import { invalid, listOf } from './annotation-values.ts';

const FORMS =
  'NAME:PORT, NAME:PORT:DATACENTER, NAME.svc:PORT, NAME.svc.PEER.peer:PORT, NAME.svc.DATACENTER.dc:PORT or prepared_query:NAME:PORT';

export interface NamedUpstream {
  /** The destination as the annotation spells it, after which the variables of the containers are named. */
  readonly name: string;
  readonly upstream: Upstream;
}

/** Reads `connect-service-upstreams`, in the forms of consul-k8s without Enterprise. */
export function upstreamsOf(port: Parser<number>): Parser<NamedUpstream[]> {
  return (text) => {
    const upstreams = listOf((item) => parseUpstream(item, port))(text);
    const seen = new Set<string>();
    for (const { name, upstream } of upstreams) {
      const { DestinationType, DestinationName, DestinationPeer, Datacenter, LocalBindPort } = upstream;
      const destination = JSON.stringify([DestinationType, DestinationName, DestinationPeer, Datacenter]);
      if (seen.has(destination)) throw new Error(`the upstream ${JSON.stringify(name)} is listed twice`);
      if (seen.has(String(LocalBindPort))) throw new Error(`two upstreams have the port ${LocalBindPort}`);
      seen.add(destination).add(String(LocalBindPort));
    }
    return upstreams;
  };
}

function parseUpstream(text: string, port: Parser<number>): NamedUpstream {
  const parts = text.split(':').map((part) => part.trim());
  const isQuery = parts[0] === 'prepared_query';
  const [name = '', localPort, datacenter = ''] = isQuery ? parts.slice(1) : parts;
  const destination = isQuery ? { DestinationType: 'prepared_query', DestinationName: name } : serviceDestination(name, datacenter);
  if (!/^[^\s*]+$/.test(name) || localPort === undefined || parts.length > 3 || destination === undefined) throw invalid(text, FORMS);
  return { name, upstream: decode(upstreamSchema, { DestinationType: 'service', ...destination, LocalBindPort: port(localPort) }) };
}

function serviceDestination(name: string, datacenter: string): Partial<Upstream> | undefined {
  const [service = '', label, place = '', kind, ...rest] = name.split('.');
  if (label !== 'svc') return { DestinationName: name, Datacenter: datacenter };
  if (service === '' || rest.length > 0) return undefined;
  if (place === '') return kind === undefined ? { DestinationName: service } : undefined;
  if (kind === 'peer') return { DestinationName: service, DestinationPeer: place };
  return kind === 'dc' ? { DestinationName: service, Datacenter: place } : undefined;
}
