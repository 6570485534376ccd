import type { TunnelConnection } from './connection.ts';
import type { TunnelWire } from './wire.ts';

/**
 * Keeps a proxy's inbound and upstream tunnels until their sockets close. A tunnel's stream ends as soon as its last frame is queued, so a
 * drain has to wait for the queues as well as for the streams.
 */
export class OpenTunnels {
  readonly #wires = new Set<TunnelWire>();

  get hasUnsentBytes(): boolean {
    return [...this.#wires].some((wire) => wire.hasUnsentBytes);
  }

  add({ socket, wire }: TunnelConnection): void {
    if (socket.destroyed) return;
    this.#wires.add(wire);
    socket.once('close', () => this.#wires.delete(wire));
  }

  /** Resolves when the kernel has taken the bytes that are queued now, or their connections have failed. */
  async whenWritten(): Promise<void> {
    await Promise.all([...this.#wires].map((wire) => wire.whenWritten()));
  }
}
