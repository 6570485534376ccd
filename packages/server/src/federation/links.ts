import { isIP } from 'node:net';
import { isObject, parseHostPort } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import type { RemoteCalls } from '../forward/forwarder.ts';
import {
  AGENT_CALLS,
  createServerRpcService,
  GOSSIP_CALLS,
  GOSSIP_LIMITS,
  ServerRpcClient,
  type ServerRpcClientOptions,
  type ServerRpcDeps,
  type ServerRpcService,
} from '../server-rpc/index.ts';
import type { RpcTls } from '../tls/index.ts';
import { GatewayClient } from './gateway-client.ts';
import type { GatewayFederation, GossipMessage } from './types.ts';

/** A server's connections to and from other datacenters through mesh gateways. */
export interface GatewayLinks {
  /** The RPC service that receives WAN gossip from other datacenters. */
  readonly service: ServerRpcService;
  /** Returns calls to any server of a datacenter. Their address is ignored, because the mesh gateway chooses the server. */
  toDatacenter(datacenter: string): RemoteCalls;
  close(): void;
}

const GOSSIP = { calls: GOSSIP_CALLS, limits: GOSSIP_LIMITS };
/** The size limit of a UDP datagram. The gossip pool decodes a packet without yielding, so a tunnelled packet must not be larger. */
const MAX_PACKET_BYTES = 65_535;

/**
 * Creates the links, and attaches them to the WAN pool.
 * @throws LictorError `invalid-argument` unless client certificates and server names are verified, which keeps servers of other datacenters
 * out of Raft
 */
export function createGatewayLinks(federation: GatewayFederation, tls: RpcTls | undefined, deps: ServerRpcDeps): GatewayLinks {
  if (tls === undefined || tls.acceptsPlain || !tls.verifiesServerHostname) {
    throw new LictorError('invalid-argument', 'WAN federation through mesh gateways requires verify_incoming and verify_server_hostname');
  }
  const clientFor = (options: Pick<ServerRpcClientOptions, 'calls' | 'limits'>): GatewayClient =>
    new GatewayClient({
      gatewaysOf: (datacenter) => federation.gatewaysOf(datacenter),
      createClient: ({ datacenter, node }) => new ServerRpcClient({ ...options, credentials: () => tls.channelTo(datacenter, node) }, deps),
    });
  const calls = clientFor({ calls: AGENT_CALLS });
  const gossip = clientFor(GOSSIP);
  federation.attach(async (to, message, signal) => {
    const answer = await gossip.call(to, 'Gossip', message, { signal });
    return answer instanceof Uint8Array ? answer : undefined;
  });
  return {
    service: createServerRpcService(
      { ...GOSSIP, authorize: tls.refusalOfWanServer },
      async ({ request }) => (await federation.receive(parseMessage(request))) ?? null,
      deps,
    ),
    toDatacenter: (datacenter) => ({ call: (_address, ...call) => calls.call({ datacenter }, ...call) }),
    close: () => {
      calls.close();
      gossip.close();
    },
  };
}

function parseMessage(request: unknown): GossipMessage {
  const { kind, from, bytes } = isObject(request) ? request : {};
  if (isAddress(from) && bytes instanceof Uint8Array) {
    if (kind === 'stream' || (kind === 'packet' && bytes.length <= MAX_PACKET_BYTES)) return { kind, from, bytes };
  }
  throw new LictorError('invalid-argument', 'invalid gossip message');
}

function isAddress(value: unknown): value is string {
  const address = typeof value === 'string' ? parseHostPort(value) : undefined;
  return address !== undefined && isIP(address.host) !== 0 && address.port > 0;
}
