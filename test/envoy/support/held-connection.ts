import type { Duplex } from 'node:stream';

/** One connection to an application that names itself in each answer. It is never opened again, so its end cannot go unnoticed. */
export class HeldConnection {
  readonly #socket: Duplex;
  readonly #chunks: AsyncIterator<Buffer, undefined>;
  readonly #app: string;

  constructor(socket: Duplex, app: string) {
    this.#socket = socket.on('error', () => undefined);
    this.#chunks = socket.iterator() as AsyncIterator<Buffer, undefined>;
    this.#app = app;
  }

  /** Sends a request, and resolves with whether the application has answered it. */
  async ask(): Promise<boolean> {
    this.#socket.write('GET / HTTP/1.1\r\nhost: held\r\n\r\n');
    let text = '';
    while (!text.includes(`"app":"${this.#app}"`)) {
      const next = await this.#chunks.next().catch(() => undefined);
      if (next?.value === undefined) return false;
      text += String(next.value);
    }
    return true;
  }

  close(): void {
    this.#socket.destroy();
  }
}
