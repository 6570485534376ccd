import { connect, createServer, type Server, type Socket } from 'node:net';

export type Direction = 'requests' | 'answers';

interface Flow {
  readonly sockets: readonly Socket[];
  isForgotten: boolean;
}

/** Stands between two sidecars, and drops bytes without telling either side. Closes and resets are dropped with them. */
export class Firewall {
  readonly server: Server;
  readonly #flows = new Set<Flow>();
  #lost: readonly Direction[] = [];

  constructor(port: number) {
    this.server = createServer({ allowHalfOpen: true, noDelay: true }, (caller) => {
      const callee = connect({ host: '127.0.0.1', port, allowHalfOpen: true, noDelay: true });
      const flow = { sockets: [caller, callee], isForgotten: false };
      this.#flows.add(flow);
      this.#pass(caller, callee, () => flow.isForgotten || this.#lost.includes('requests'));
      this.#pass(callee, caller, () => flow.isForgotten || this.#lost.includes('answers'));
    });
  }

  /** Drops all bytes in these directions, on old and new connections. */
  lose(...directions: readonly Direction[]): void {
    this.#lost = directions;
  }

  /** Drops all bytes of the connections that are open now, as a NAT does that has lost its table. New connections work. */
  forget(): void {
    for (const flow of this.#flows) flow.isForgotten = true;
  }

  /** Ends the faults. All connections close, because nothing can make up for the bytes that they have lost. */
  heal(): void {
    this.#lost = [];
    for (const { sockets } of this.#flows) for (const socket of sockets) socket.destroy();
    this.#flows.clear();
  }

  #pass(from: Socket, to: Socket, isLost: () => boolean): void {
    from.on('data', (chunk) => isLost() || to.write(chunk));
    from.on('end', () => isLost() || to.end());
    from.on('error', () => isLost() || to.destroy());
  }
}
