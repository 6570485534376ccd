import { STATUS_CODES, validateHeaderValue } from 'node:http';
import type { HeaderList } from './reply.ts';

/** A whole answer in the form in which it is sent. It can be sent many times. */
export class Answer {
  readonly status: number;
  /** All headers apart from `Date` and those of the connection. */
  readonly headers: HeaderList;
  readonly body: string | Buffer;
  #head: string | undefined;

  constructor(status: number, headers: HeaderList, body: string | Buffer) {
    this.status = status;
    this.headers = headers;
    this.body = body;
  }

  /** The status line and the lines of the headers. @throws TypeError for a value that HTTP cannot carry, as `node:http` does */
  get head(): string {
    if (this.#head !== undefined) return this.#head;
    const lines = [`HTTP/1.1 ${this.status} ${STATUS_CODES[this.status] ?? 'unknown'}`];
    for (let at = 0; at < this.headers.length; at += 2) {
      const name = this.headers[at] ?? '';
      const value = this.headers[at + 1] ?? '';
      validateHeaderValue(name, value);
      lines.push(`${name}: ${value}`);
    }
    lines.push('');
    return (this.#head = lines.join('\r\n'));
  }

  /** Returns the answer with another value of a header. Without that header it is returned as it is. */
  withHeader(name: string, value: string): Answer {
    const at = this.headers.lastIndexOf(name);
    return at < 0 ? this : new Answer(this.status, this.headers.with(at + 1, value), this.body);
  }
}
