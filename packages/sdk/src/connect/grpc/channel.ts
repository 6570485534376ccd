import { once } from 'node:events';
import type { Socket } from 'node:net';
import { connect } from 'node:tls';
import * as grpc from '@grpc/grpc-js';
import { upstreamId, type UpstreamName } from '@lictor/protocol';
import { authenticate, identitiesOf, type Instance } from '@lictor/traffic';
import type { Membership } from '../membership.ts';
import { Mesh } from '../mesh.ts';
import { MeshError, toError } from '../mesh-error.ts';
import { parseUpstreamName } from '../upstream-name.ts';
import { addressOf, instancesAt } from './addresses.ts';

const SCHEME = 'lictor';
/** The channel option by which the resolver finds its mesh. It is a function, because grpc-js prints the options as JSON. */
const DESTINATION = `${grpc.experimental.SUBCHANNEL_ARGS_EXCLUDE_KEY_PREFIX}.lictor`;
const HANDSHAKE_TIMEOUT_MS = 10_000;
const ROUND_ROBIN = JSON.stringify({ loadBalancingConfig: [{ round_robin: {} }], methodConfig: [] });

interface Destination {
  readonly membership: Membership;
  readonly name: UpstreamName;
}

/**
 * The address, the credentials and the options for a client of a service: `new Greeter(...grpcChannel(mesh, 'greeter'))`. Calls are
 * balanced over the instances of the default route. @throws MeshError
 */
export function grpcChannel(
  mesh: Mesh,
  upstream: string,
  options: grpc.ClientOptions = {},
): [address: string, credentials: grpc.ChannelCredentials, options: grpc.ClientOptions] {
  const destination = { membership: Mesh.partsOf(mesh).membership, name: parseUpstreamName(upstream) };
  grpc.experimental.registerResolver(SCHEME, MeshResolver);
  return [
    `${SCHEME}:${upstream}`,
    new MeshCredentials(destination),
    { 'grpc.service_config': ROUND_ROBIN, ...options, 'grpc.enable_http_proxy': 0, [DESTINATION]: () => destination },
  ];
}

function instancesOf({ membership, name }: Destination): readonly Instance[] | undefined {
  return membership.upstreams.get(upstreamId(name))?.instances();
}

class MeshResolver implements grpc.experimental.Resolver {
  readonly #destination: Destination;
  readonly #listener: grpc.experimental.ResolverListener;
  #reported: string | undefined;
  #unwatch: (() => void) | undefined;

  constructor(_: grpc.experimental.GrpcUri, listener: grpc.experimental.ResolverListener, options: grpc.ChannelOptions) {
    const destination = options[DESTINATION] as (() => Destination) | undefined;
    if (destination === undefined) throw new MeshError('invalid', 'a client needs all three results of grpcChannel');
    this.#destination = destination();
    this.#listener = listener;
  }

  static getDefaultAuthority(target: grpc.experimental.GrpcUri): string {
    return target.path;
  }

  /** The agent sends changes by itself, so only the first call has work to do. */
  updateResolution(): void {
    if (this.#unwatch !== undefined) return;
    const { membership, name } = this.#destination;
    this.#unwatch = membership.watch(() => this.#report());
    membership.resolve(name).then(
      () => this.#report(),
      (error: unknown) => this.#fail(toError(error).message),
    );
  }

  destroy(): void {
    this.#unwatch?.();
    this.#unwatch = undefined;
    this.#reported = undefined;
  }

  #report(): void {
    const endpoints = instancesOf(this.#destination)?.map((instance) => ({ addresses: [addressOf(instance)] }));
    if (endpoints === undefined || this.#unwatch === undefined || JSON.stringify(endpoints) === this.#reported) return;
    this.#reported = JSON.stringify(endpoints);
    this.#listener(grpc.experimental.statusOrFromValue(endpoints), {}, null, '');
    // After an empty list alone, round robin would let calls wait without end.
    if (endpoints.length === 0) this.#fail(`${this.#destination.name.Name} has no healthy instance`);
  }

  #fail(details: string): void {
    if (this.#unwatch === undefined) return;
    this.#listener(grpc.experimental.statusOrFromError({ code: grpc.status.UNAVAILABLE, details }), {}, null, '');
  }
}

class MeshCredentials extends grpc.ChannelCredentials {
  readonly #destination: Destination;

  constructor(destination: Destination) {
    super();
    this.#destination = destination;
  }

  _isSecure(): boolean {
    return true;
  }

  _equals(other: grpc.ChannelCredentials): boolean {
    return other === this;
  }

  _createSecureConnector(
    _target: unknown,
    _options: unknown,
    callCredentials = grpc.CallCredentials.createEmpty(),
  ): grpc.experimental.SecureConnector {
    return {
      connect: async (socket) => ({ socket: await secure(socket, this.#destination), secure: true }),
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => callCredentials,
      destroy: () => undefined,
    };
  }
}

/** Performs the handshake on a connection that grpc-js has opened. grpc-js closes the connection when this fails. */
async function secure(tcp: Socket, destination: Destination): Promise<Socket> {
  const { membership } = destination;
  const credentials = membership.credentials();
  if (typeof credentials === 'string') throw new MeshError('unavailable', credentials);
  const instances = instancesAt(tcp, instancesOf(destination) ?? []);
  const [first] = instances;
  if (first === undefined) throw new MeshError('unavailable', 'the instance has left');
  // Peers have a SPIFFE ID and no host name. It is verified below, before any byte is sent.
  const socket = connect({
    socket: tcp,
    servername: first.serverName,
    secureContext: credentials.context,
    ALPNProtocols: ['h2'],
    rejectUnauthorized: first.imported === undefined,
    checkServerIdentity: () => undefined,
  });
  socket.on('error', () => undefined);
  const timer = membership.clock.setTimer(HANDSHAKE_TIMEOUT_MS, () =>
    socket.destroy(new MeshError('unavailable', 'TLS handshake timeout')),
  );
  await once(socket, 'secureConnect').finally(() => timer.cancel());
  const distinct = new Map(instances.map((each) => [`${each.datacenter}/${each.service}`, each]));
  const expected = [...distinct.values()].flatMap((instance) => identitiesOf(instance, credentials));
  const peer = authenticate(socket, credentials, membership.clock.now(), expected);
  if (!peer.ok) throw new MeshError('unavailable', peer.reason);
  membership.track('upstream', socket, peer);
  return socket;
}
