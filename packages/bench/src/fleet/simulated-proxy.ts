import type { ClientHttp2Session } from 'node:http2';
import {
  decodeMessage,
  decodeUntrusted,
  encodeMessage,
  type ProtoMessage,
  RESOURCE_TYPES,
  type ResourceKind,
  type Resources,
} from '@lictor/xds/internal';
import { connectGrpc, DELTA_ADS, framed, RawCall } from '../load/raw-grpc.ts';

const REQUEST = 'envoy.service.discovery.v3.DeltaDiscoveryRequest';
const RESPONSE = 'envoy.service.discovery.v3.DeltaDiscoveryResponse';

type Resource<Kind extends ResourceKind> = NonNullable<Resources[Kind]>[number];

export interface SimulatedProxyOptions {
  readonly id: string;
  readonly host?: string;
  readonly node?: string;
  readonly token?: string;
  /** Gets each response, still encoded. */
  readonly onResponse?: (bytes: Buffer) => void;
  readonly minorVersion?: number;
  /** What it says that it has from an earlier stream. */
  readonly clusterVersions?: Readonly<Record<string, string>>;
}

/** Speaks delta ADS on a connection of its own: it subscribes to what its clusters and listeners name, and accepts everything. */
export class SimulatedProxy {
  readonly call: RawCall;
  responseCount = 0;
  /** The number of resources that the server has taken away. */
  removedCount = 0;
  /** The last response with endpoints, still encoded. */
  endpoints: Buffer = Buffer.alloc(0);
  readonly #session: ClientHttp2Session;

  constructor(port: number, { id, host, node = '', token = '', minorVersion = 40, clusterVersions, onResponse }: SimulatedProxyOptions) {
    this.#session = connectGrpc(port, undefined, host);
    this.call = new RawCall(this.#session, DELTA_ADS, { 'x-consul-token': token }, (bytes) => {
      onResponse?.(bytes);
      this.#receive(bytes);
    });
    const user_agent_build_version = { version: { major_number: 1, minor_number: minorVersion } };
    this.#send({
      type_url: urlOf('clusters'),
      node: { id, metadata: { node_name: node }, user_agent_name: 'envoy', user_agent_build_version },
      initial_resource_versions: clusterVersions,
    });
    this.#send({ type_url: urlOf('listeners') });
  }

  close(): void {
    this.#session.destroy();
  }

  #receive(bytes: Buffer): void {
    this.responseCount += 1;
    const { type_url, nonce, removed_resources = [] } = decodeUntrusted(RESPONSE, bytes, ['resources']);
    this.removedCount += removed_resources.length;
    if (type_url === urlOf('endpoints')) this.endpoints = bytes;
    if (type_url === urlOf('clusters') || type_url === urlOf('listeners')) {
      const { resources = [] } = decodeMessage(RESPONSE, bytes);
      const text = JSON.stringify(resources);
      this.#subscribe(
        'endpoints',
        resources.filter(({ resource }) => resource?.['type'] === 'EDS').map(({ name = '' }) => name),
      );
      this.#subscribe('secrets', text.match(/[^"]+(?=","sds_config")/g) ?? []);
      this.#subscribe('routes', text.match(/(?<="route_config_name":")[^"]+/g) ?? []);
      this.#subscribe('filters', text.match(/[^"]+(?=","config_discovery")/g) ?? []);
    }
    this.#send({ type_url, response_nonce: nonce });
  }

  #subscribe(kind: ResourceKind, names: readonly string[]): void {
    if (names.length > 0) this.#send({ type_url: urlOf(kind), resource_names_subscribe: names });
  }

  #send(request: ProtoMessage<typeof REQUEST>): void {
    this.call.write(framed(encodeMessage(REQUEST, request)));
  }
}

/** The resources of one kind in these responses. */
export function resourcesIn<Kind extends ResourceKind>(responses: readonly Buffer[], kind: Kind): Resource<Kind>[] {
  const decoded = responses.map((bytes) => decodeMessage(RESPONSE, bytes)).filter(({ type_url }) => type_url === urlOf(kind));
  const byName = new Map(decoded.flatMap(({ resources = [] }) => resources).map(({ name, resource }) => [name, resource]));
  return [...byName.values()].map((resource) => ({ ...resource, '@type': undefined }) as Resource<Kind>);
}

function urlOf(kind: ResourceKind): string {
  return `type.googleapis.com/${RESOURCE_TYPES[kind]}`;
}
