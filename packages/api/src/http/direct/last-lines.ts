import type { Clock } from '@lictor/base';

/** Makes the lines that end the head of an answer as `node:http` does: the date, the connection's headers and the empty line. */
export class LastLines {
  readonly #clock: Clock;
  readonly #keepAliveLines: string;
  #second = Number.NaN;
  #dateLine = '';

  constructor(clock: Clock, keepAliveMs: number) {
    this.#clock = clock;
    this.#keepAliveLines = `Connection: keep-alive\r\nKeep-Alive: timeout=${keepAliveMs / 1000}\r\n\r\n`;
  }

  /** @param isLast is true when the connection closes after the answer */
  of(isLast: boolean): string {
    const second = Math.floor(this.#clock.now() / 1000);
    if (second !== this.#second) {
      this.#second = second;
      this.#dateLine = `Date: ${new Date(second * 1000).toUTCString()}\r\n`;
    }
    return this.#dateLine + (isLast ? 'Connection: close\r\n\r\n' : this.#keepAliveLines);
  }
}
