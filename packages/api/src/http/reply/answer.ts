import { STATUS_CODES, validateHeaderValue } from 'node:http';
import type { ApiRequest } from '../request/api-request.ts';
import { acceptsGzip, GZIP_MIN_BYTES, gzipBody } from './gzip.ts';
import { type HeaderList, JSON_TYPE, type Reply } from './reply.ts';

const NEWLINE = Buffer.from('\n');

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

/** Encodes a reply for this request. `base` holds the headers of every API answer. Only a long body that is compressed gives a promise. */
export function encodeReply(base: HeaderList, request: ApiRequest, reply: Reply): Answer | Promise<Answer> {
  const body = reply.contentType === JSON_TYPE && request.query.has('pretty') ? withNewline(reply.body) : reply.body;
  if (body.length < GZIP_MIN_BYTES || !acceptsGzip(request.header('accept-encoding'))) return answerOf(base, reply, body);
  const compressed = gzipBody(body);
  const finish = (bytes: Buffer): Answer => answerOf(base, { ...reply, headers: [...reply.headers, 'Content-Encoding', 'gzip'] }, bytes);
  return compressed instanceof Promise ? compressed.then(finish) : finish(compressed);
}

function answerOf(base: HeaderList, reply: Reply, body: string | Buffer): Answer {
  const headers = base.concat(reply.headers);
  if (reply.contentType !== '') headers.push('Content-Type', reply.contentType);
  headers.push('Content-Length', String(Buffer.byteLength(body)));
  return new Answer(reply.status, headers, body);
}

/** `?pretty` adds a line end; indentation alone (-dev) does not. */
function withNewline(body: string | Buffer): string | Buffer {
  if (body.length === 0) return body;
  return typeof body === 'string' ? `${body}\n` : Buffer.concat([body, NEWLINE]);
}
