import type { Clock } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { Secret } from '@lictor/protocol/internal';
import { DEFAULT_ADDRESS, parseAddress } from './address.ts';
import { AclApi } from './endpoints/acl.ts';
import { AgentApi } from './endpoints/agent.ts';
import { CatalogApi } from './endpoints/catalog.ts';
import { ConfigApi } from './endpoints/config.ts';
import { ConnectApi } from './endpoints/connect.ts';
import { CoordinateApi } from './endpoints/coordinate.ts';
import { EventApi } from './endpoints/event.ts';
import { HealthApi } from './endpoints/health.ts';
import { KvApi } from './endpoints/kv.ts';
import { OperatorApi } from './endpoints/operator.ts';
import { PeeringApi } from './endpoints/peering.ts';
import { PreparedQueryApi } from './endpoints/prepared-query.ts';
import { SessionApi } from './endpoints/session.ts';
import { SnapshotApi } from './endpoints/snapshot.ts';
import { StatusApi } from './endpoints/status.ts';
import { TxnApi } from './endpoints/txn.ts';
import { HttpClient, type HttpClientConfig } from './http.ts';
import type { TokenSource } from './query.ts';
import { loadTls, type TlsOptions } from './tls.ts';
import { createTransport, type Transport } from './transport.ts';

/** The settings of a client. `configFromEnvironment` reads them from Consul's environment variables. */
export interface ClientConfig {
  /** The agent's HTTP API: `host:port`, `http(s)://host:port[/prefix]` or `unix:///path`. Default: `127.0.0.1:8500`. */
  readonly address?: string;
  /** Uses HTTPS even when the address has no scheme or `http://`. Default: false. */
  readonly ssl?: boolean;
  /** The CAs and the client certificate for HTTPS. Plain HTTP ignores them. Default: this machine's CAs, and no certificate. */
  readonly tls?: TlsOptions;
  /** Whether HTTP_PROXY, HTTPS_PROXY and NO_PROXY apply, by the rules of Go programs. Default: true. */
  readonly webProxy?: boolean;
  /** The ACL token for requests that have none of their own. Default: none, so the agent uses its default token. */
  readonly token?: Secret | string;
  /** Where `token` came from. A Lictor agent names this source when it refuses the token. Default: none. */
  readonly tokenSource?: TokenSource | undefined;
  /** The datacenter for requests that name none of their own. Default: the agent's. */
  readonly datacenter?: string;
  /** The namespace of Consul Enterprise for all requests. Lictor and Consul CE refuse it. Default: none. */
  readonly namespace?: string;
  /** The admin partition of Consul Enterprise for all requests. Lictor and Consul CE refuse it. Default: none. */
  readonly partition?: string;
  /** `user:password` for a reverse proxy in front of the agent. Default: none. */
  readonly basicAuth?: Secret | string;
  /**
   * Makes each read wait until the server that answers has applied this client's earlier writes, so that `consistency: 'stale'` still shows
   * them. Consul ignores it. Default: false.
   */
  readonly readYourWrites?: boolean;
  /**
   * The largest body that is read into memory, in bytes. A longer one fails with a `TransportError`. Streams, such as snapshots, have no
   * limit. Default: 256 MiB.
   */
  readonly maxResponseBytes?: number;
  /** The clock for the deadlines of blocking queries and for the timers of locks. Default: the system's. */
  readonly clock?: Clock;
}

const MAX_RESPONSE_BYTES = 256 * 1024 * 1024;

/** A client for the HTTP API of one Lictor or Consul agent, with one member per endpoint group. */
export class LictorClient {
  readonly acl: AclApi;
  readonly agent: AgentApi;
  readonly catalog: CatalogApi;
  readonly config: ConfigApi;
  readonly connect: ConnectApi;
  readonly coordinate: CoordinateApi;
  readonly peering: PeeringApi;
  readonly event: EventApi;
  readonly health: HealthApi;
  readonly kv: KvApi;
  readonly operator: OperatorApi;
  readonly preparedQuery: PreparedQueryApi;
  readonly session: SessionApi;
  readonly snapshot: SnapshotApi;
  readonly status: StatusApi;
  readonly txn: TxnApi;
  /** Sends requests to endpoints that have no method here. */
  readonly http: HttpClient;
  readonly #transport: Transport;

  constructor(http: HttpClient, transport: Transport) {
    this.http = http;
    this.#transport = transport;
    this.acl = new AclApi(http);
    this.agent = new AgentApi(http);
    this.catalog = new CatalogApi(http);
    this.config = new ConfigApi(http);
    this.connect = new ConnectApi(http);
    this.coordinate = new CoordinateApi(http);
    this.peering = new PeeringApi(http);
    this.event = new EventApi(http);
    this.health = new HealthApi(http);
    this.kv = new KvApi(http);
    this.operator = new OperatorApi(http);
    this.preparedQuery = new PreparedQueryApi(http);
    this.session = new SessionApi(http);
    this.snapshot = new SnapshotApi(http);
    this.status = new StatusApi(http);
    this.txn = new TxnApi(http);
  }

  get clock(): Clock {
    return this.http.clock;
  }

  /** Closes all connections. Requests in progress fail. */
  close(): Promise<void> {
    return this.#transport.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** Creates a client, which connects with its first request. @throws ConfigurationError */
export function createClient(config: ClientConfig = {}): LictorClient {
  const resolved = resolveClientConfig(config);
  return new LictorClient(new HttpClient(resolved), resolved.transport);
}

/** Validates the settings, and creates the transport that they describe. @throws ConfigurationError */
export function resolveClientConfig(config: ClientConfig): HttpClientConfig {
  const address = parseAddress(config.address || DEFAULT_ADDRESS, config.ssl ?? false);
  // Certificate files are read only for HTTPS.
  const tls = address.origin.startsWith('https:') ? loadTls(config.tls ?? {}, new URL(address.origin).hostname) : {};
  const transport = createTransport(address, tls, config.webProxy ?? true);
  const token = asSecret(config.token);
  const basicAuth = asSecret(config.basicAuth);
  return {
    address,
    transport,
    clock: config.clock ?? systemClock,
    maxResponseBytes: config.maxResponseBytes ?? MAX_RESPONSE_BYTES,
    ...(token === undefined ? {} : { token, tokenSource: config.tokenSource }),
    ...(basicAuth === undefined ? {} : { basicAuth }),
    ...(config.datacenter ? { datacenter: config.datacenter } : {}),
    ...(config.namespace ? { namespace: config.namespace } : {}),
    ...(config.partition ? { partition: config.partition } : {}),
    ...(config.readYourWrites ? { readYourWrites: true } : {}),
  };
}

function asSecret(value: Secret | string | undefined): Secret | undefined {
  if (value === undefined || value === '') return undefined;
  return value instanceof Secret ? value : new Secret(value);
}
