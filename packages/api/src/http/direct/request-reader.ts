import type { IncomingHttpHeaders } from 'node:http';
import { hasAt } from '@lictor/base';
import type { WholeMessage } from '../exchange.ts';

/** A longer head is left to `node:http`, which enforces the configured limit. */
const MAX_HEAD_BYTES = 8192;

const REQUEST_LINE = /^(GET|PUT|POST|DELETE) (\/v1\/[\w\-.~!$&'()*+,;=:@/?%]*) HTTP\/1\.1\r$/;
const FIELD_LINE = /^([A-Za-z][\dA-Za-z-]*):([\t -~]*)$/;
const LENGTH = /^(?:0|[1-9]\d{0,5})$/;
/** The fields that change how a message is framed or a connection is used, and the one that `node:http` turns into a list. */
const SPECIAL_FIELDS: ReadonlySet<string> = new Set(['transfer-encoding', 'expect', 'upgrade', 'proxy-connection', 'set-cookie']);

const LINE_FEED = 0x0a;
const END_OF_HEAD = Buffer.from('\r\n\r\n');
const NO_BODY = Buffer.alloc(0);

/** The fields of a request. */
interface Fields {
  /** Their bytes, up to and including the empty line. */
  readonly bytes: Buffer;
  readonly headers: Readonly<IncomingHttpHeaders>;
  readonly bodyBytes: number;
}

export interface ReadRequest extends Omit<WholeMessage, 'socket'> {
  /** The offset of the first byte after the request. */
  readonly end: number;
}

/**
 * Reads the plain requests of one connection: HTTP/1.1 for the API, in ASCII, whole, and with nothing that parsers could understand in two
 * ways. It refuses no request and waits for none. Whatever it does not read is for `node:http` to judge.
 */
export class RequestReader {
  readonly #maxHeadBytes: number;
  /** A client sends the same fields with most of its requests, so the last ones are compared before any are parsed. */
  #last: Fields | undefined;

  constructor(maxHeaderBytes: number) {
    this.#maxHeadBytes = Math.min(maxHeaderBytes, MAX_HEAD_BYTES);
  }

  /** Returns the request that begins at `start`, or undefined when it is not plain. The result does not refer to `bytes`. */
  read(bytes: Buffer, start: number): ReadRequest | undefined {
    const fieldsStart = bytes.indexOf(LINE_FEED, start) + 1;
    if (fieldsStart === 0 || fieldsStart - start > this.#maxHeadBytes) return undefined;
    const [, method, url] = REQUEST_LINE.exec(bytes.toString('latin1', start, fieldsStart - 1)) ?? [];
    if (method === undefined || url === undefined) return undefined;
    const isSame = this.#last !== undefined && hasAt(bytes, fieldsStart, this.#last.bytes);
    const fields = isSame ? this.#last : (this.#last = parseFields(bytes, fieldsStart));
    if (fields === undefined) return undefined;
    const bodyStart = fieldsStart + fields.bytes.length;
    const end = bodyStart + fields.bodyBytes;
    if (bodyStart - start >= this.#maxHeadBytes || end > bytes.length) return undefined;
    const body = end === bodyStart ? NO_BODY : copyOf(bytes, bodyStart, end);
    return { method, url, headers: fields.headers, body, end };
  }
}

function parseFields(bytes: Buffer, start: number): Fields | undefined {
  const end = bytes.indexOf(END_OF_HEAD, start);
  if (end < 0 || end - start > MAX_HEAD_BYTES) return undefined;
  const headers: Record<string, string> = {};
  for (const line of bytes.toString('latin1', start, end).split('\r\n')) {
    const [, spelling, value] = FIELD_LINE.exec(line) ?? [];
    if (spelling === undefined || value === undefined) return undefined;
    const name = spelling.toLowerCase();
    // `in` also finds `constructor`, which no client sends.
    if (name in headers || SPECIAL_FIELDS.has(name)) return undefined;
    // Parsers disagree about blanks after a length.
    headers[name] = name === 'content-length' ? value.trimStart() : value.trim();
  }
  const { host, connection = 'keep-alive', 'content-length': length = '0' } = headers;
  if (host === undefined || connection.toLowerCase() !== 'keep-alive' || !LENGTH.test(length)) return undefined;
  return { bytes: copyOf(bytes, start, end + END_OF_HEAD.length), headers, bodyBytes: Number(length) };
}

function copyOf(bytes: Buffer, start: number, end: number): Buffer {
  return Buffer.from(bytes.subarray(start, end));
}
