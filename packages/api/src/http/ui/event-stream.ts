import { PassThrough, type Transform } from 'node:stream';
import { constants, createGzip } from 'node:zlib';
import type { Clock, Timer } from '@lictor/base';

const HEARTBEAT_MS = 15_000;
/** A client that takes longer than this to read one event is disconnected. */
const STALL_MS = 120_000;
/**
 * A full flush empties the dictionary after each write. Otherwise an attacker who can cause an event could infer secrets in earlier events
 * from its compressed length (CRIME, CVE-2012-4929).
 */
const GZIP_OPTIONS = { level: constants.Z_BEST_SPEED, flush: constants.Z_FULL_FLUSH };

/** The body of a text/event-stream, with heartbeats. It ends when the signal aborts. */
export class EventStream {
  readonly output: Transform;
  readonly #clock: Clock;
  readonly #deadlines = new Set<Timer>();
  #heartbeat: Timer | undefined;

  constructor(isCompressed: boolean, clock: Clock, signal: AbortSignal) {
    this.output = isCompressed ? createGzip(GZIP_OPTIONS) : new PassThrough();
    this.#clock = clock;
    // The first heartbeat makes the headers go out.
    this.#beat();
    if (signal.aborted) this.#end();
    else signal.addEventListener('abort', () => this.#end(), { once: true });
  }

  /**
   * Sends the parts, which have no line ends, as one event. It resolves when the connection has taken the event, and may never resolve if
   * the connection closes first.
   */
  async send(...parts: readonly (string | Buffer)[]): Promise<void> {
    if (!this.output.writable) return;
    const deadline = this.#clock.setTimer(STALL_MS, () => this.output.destroy());
    this.#deadlines.add(deadline);
    for (const part of ['data: ', ...parts]) this.output.write(part);
    await new Promise((resolve) => this.output.write('\n\n', resolve));
    deadline.cancel();
    this.#deadlines.delete(deadline);
  }

  #beat(): void {
    if (this.output.writableLength === 0) this.output.write(':\n\n');
    this.#heartbeat = this.#clock.setTimer(HEARTBEAT_MS, () => this.#beat());
  }

  #end(): void {
    this.#heartbeat?.cancel();
    for (const deadline of this.#deadlines) deadline.cancel();
    this.output.end();
  }
}
