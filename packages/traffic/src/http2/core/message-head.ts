import type { HeaderList } from '../../http/headers.ts';
import type { Field } from './field.ts';

/** The head or the trailers of a message, divided into the headers that are passed on and those that the codec reads. */
export class MessageHead {
  /** Cookies are joined, as HTTP/1 needs them (RFC 9113, section 8.2.3). */
  readonly headers: HeaderList = [];
  /** The pseudo-headers and `host` are empty when they are absent. */
  method = '';
  scheme = '';
  authority = '';
  path = '';
  status = '';
  host = '';
  contentLength: number | undefined;
  /** The bytes of all names and values. */
  bytes = 0;
  #pseudoHeaders = 0;
  #isMalformed = false;

  constructor(fields: readonly Field[]) {
    let cookieAt = -1;
    let count = 0;
    for (const { name, value, kind } of fields) {
      this.bytes += name.length + value.length;
      if (kind === 'plain') {
        if (name !== 'cookie') this.headers.push(name, value);
        else if (cookieAt < 0) cookieAt = this.headers.push(name, value) - 1;
        else this.headers[cookieAt] += `; ${value}`;
      } else if (kind === 'read') {
        const isPseudo = name.startsWith(':');
        // Pseudo-headers come first (section 8.3).
        if (!this.#read(name, value) || (isPseudo && this.#pseudoHeaders++ !== count)) this.#isMalformed = true;
      } else if (kind === 'malformed') {
        this.#isMalformed = true;
      }
      count++;
    }
  }

  /** Whether this is a well-formed request (section 8.3.1). */
  get isRequest(): boolean {
    if (this.#isMalformed || this.status !== '' || this.method === '') return false;
    if (this.method === 'CONNECT') return this.authority !== '' && this.#pseudoHeaders === 2;
    return this.scheme !== '' && this.path !== '' && (this.authority !== '' || this.host !== '');
  }

  /** Whether this is a well-formed response (section 8.3.2). HTTP/2 has no status 101 (section 8.6). */
  get isResponse(): boolean {
    return !this.#isMalformed && this.#pseudoHeaders === 1 && this.status !== '' && this.status !== '101';
  }

  get isTrailers(): boolean {
    return !this.#isMalformed && this.#pseudoHeaders === 0;
  }

  /** Returns false for a field that is repeated. */
  #read(name: string, value: string): boolean {
    let former: string;
    switch (name) {
      case ':method':
        former = this.method;
        this.method = value;
        break;
      case ':scheme':
        former = this.scheme;
        this.scheme = value;
        break;
      case ':authority':
        former = this.authority;
        this.authority = value;
        break;
      case ':path':
        former = this.path;
        this.path = value;
        break;
      case ':status':
        former = this.status;
        this.status = value;
        break;
      case 'host':
        former = this.host;
        this.host = value;
        break;
      default:
        if (this.contentLength !== undefined) return false;
        this.contentLength = Number(value);
        this.headers.push(name, value);
        return true;
    }
    return former === '';
  }
}
