import { StringDecoder } from 'node:string_decoder';

/** Longer lines are cut, so that a program without line ends cannot fill the memory. */
export const MAX_LINE_LENGTH = 8192;

/** Turns the chunks of one stream into whole lines. */
export class LineSplitter {
  readonly #decoder = new StringDecoder('utf8');
  #line = '';
  #dropped = 0;

  push(chunk: Uint8Array): string[] {
    const pieces = this.#decoder.write(chunk).split('\n');
    const unfinished = pieces.pop() ?? '';
    const lines = pieces.map((piece) => this.#finish(piece));
    this.#append(unfinished);
    return lines;
  }

  /** Returns the last line if it had no end. */
  end(): string[] {
    const line = this.#finish(this.#decoder.end());
    return line === '' ? [] : [line];
  }

  #append(piece: string): void {
    const room = MAX_LINE_LENGTH - this.#line.length;
    this.#line += piece.slice(0, room);
    this.#dropped += Math.max(0, piece.length - room);
  }

  #finish(piece: string): string {
    this.#append(piece);
    // A progress bar draws itself again after each carriage return, and a terminal would show only its last state.
    const shown = this.#line.split('\r').findLast((state) => state !== '') ?? '';
    const line = this.#dropped === 0 ? shown : `${shown.toWellFormed()}… (${this.#dropped} more characters)`;
    this.#line = '';
    this.#dropped = 0;
    return line;
  }
}
