import { STATUS_CODES, validateHeaderValue } from 'node:http';
import type { HeaderList } from './reply.ts';

/** The last head that was made: its status line, and for each header the text up to the end of that header's line. */
const lastHead = { status: 0, statusLine: '', lines: [] as { readonly name: string; readonly value: string; readonly text: string }[] };

/** Most answers begin with the same headers as the one before, so the lines up to the first difference are neither checked nor made again. */
function headOf(status: number, headers: HeaderList): string {
  if (status !== lastHead.status) {
    Object.assign(lastHead, { status, statusLine: `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'unknown'}\r\n`, lines: [] });
  }
  const { lines } = lastHead;
  let text = lastHead.statusLine;
  for (let at = 0; 2 * at < headers.length; at++) {
    const name = headers[2 * at] ?? '';
    const value = headers[2 * at + 1] ?? '';
    let line = lines[at];
    if (line?.name !== name || line.value !== value) {
      validateHeaderValue(name, value);
      while (lines.length > at) lines.pop();
      lines.push((line = { name, value, text: `${text}${name}: ${value}\r\n` }));
    }
    text = line.text;
  }
  return text;
}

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
    return (this.#head ??= headOf(this.status, this.headers));
  }

  /** Returns the answer with another value of a header. Without that header it is returned as it is. */
  withHeader(name: string, value: string): Answer {
    const at = this.headers.lastIndexOf(name);
    return at < 0 ? this : new Answer(this.status, this.headers.with(at + 1, value), this.body);
  }
}
