import { type HeaderList, trimBlanks } from '../http/headers.ts';
import { InvalidMessage, isCodecHeader, parseContentLength } from './syntax.ts';

const MAX_HEADERS = 256;
/** Lines of a token, a colon and text without control bytes (RFC 9112 section 5). */
const FIELD_LINES = /(?:[\w!#$%&'*+.^`|~-]+:[\t -~\x80-\xff]*\r\n)*$/y;
const NO_OPTIONS: readonly string[] = [];
const KEEP_ALIVE: readonly string[] = ['keep-alive'];

/** The header or trailer section of a message, divided into the headers that are passed on and those that the codec itself acts on. */
export class Fields {
  readonly headers: HeaderList = [];
  host: string | undefined;
  contentLength: number | undefined;
  isChunked = false;
  /** The options of the `connection` header. They and the next three values are in lower case. */
  connection = NO_OPTIONS;
  keepAlive = '';
  upgrade = '';
  expect = '';
  readonly #isRequest: boolean;

  /** Parses the lines of `text` from `start` on. Each ends with CRLF. @throws InvalidMessage */
  constructor(text: string, start: number, kind: 'request' | 'response') {
    this.#isRequest = kind === 'request';
    FIELD_LINES.lastIndex = start;
    if (!FIELD_LINES.test(text)) throw new InvalidMessage('invalid header line');
    for (let at = start, count = 1; at < text.length; count++) {
      if (count > MAX_HEADERS) throw new InvalidMessage(`more than ${MAX_HEADERS} headers`, 431);
      const colon = text.indexOf(':', at);
      const end = text.indexOf('\r', colon);
      this.#add(text.slice(at, colon).toLowerCase(), trimBlanks(text, colon + 1, end));
      at = end + 2;
    }
    if (this.isChunked && this.contentLength !== undefined) throw new InvalidMessage('both content-length and transfer-encoding');
    if (this.connection !== NO_OPTIONS && this.connection !== KEEP_ALIVE) this.#removeConnectionOptions();
  }

  #add(name: string, value: string): void {
    if (isCodecHeader(name)) {
      this.#addCodecHeader(name, value);
    } else if (name === 'content-length') {
      this.contentLength = parseContentLength(value, this.contentLength);
      this.headers.push(name, String(this.contentLength));
    } else if (name !== 'te') {
      this.headers.push(name, value);
    } else if (parseList(value).includes('trailers')) {
      this.headers.push(name, 'trailers');
    }
  }

  #addCodecHeader(name: string, value: string): void {
    switch (name) {
      case 'host':
        if (this.host !== undefined && this.#isRequest) throw new InvalidMessage('more than one host');
        this.host = value;
        break;
      case 'connection':
        this.connection = this.connection === NO_OPTIONS && value === 'keep-alive' ? KEEP_ALIVE : this.connection.concat(parseList(value));
        if (this.connection.length > MAX_HEADERS) throw new InvalidMessage(`more than ${MAX_HEADERS} connection options`, 431);
        break;
      case 'transfer-encoding':
        if (this.isChunked || value.toLowerCase() !== 'chunked') throw new InvalidMessage('unsupported transfer-encoding', 501);
        this.isChunked = true;
        break;
      case 'keep-alive':
        this.keepAlive = value.toLowerCase();
        break;
      case 'upgrade':
        this.upgrade = value.toLowerCase();
        break;
      case 'expect':
        this.expect = value.toLowerCase();
        break;
    }
  }

  /**
   * Removes the headers that `connection` names. This runs before any layer adds headers, so a client cannot remove those by naming them.
   */
  #removeConnectionOptions(): void {
    const options = new Set(this.connection);
    if (options.delete('content-length') && this.#isRequest) throw new InvalidMessage('connection names content-length');
    options.delete('te');
    for (let at = this.headers.length - 2; at >= 0; at -= 2) if (options.has(this.headers[at] ?? '')) this.headers.splice(at, 2);
  }
}

function parseList(value: string): string[] {
  return value.split(',', MAX_HEADERS + 1).map((item) => trimBlanks(item).toLowerCase());
}
