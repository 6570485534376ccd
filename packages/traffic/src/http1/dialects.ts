import type { HeaderList } from '../http/headers.ts';
import { Fields } from './fields.ts';
import { InvalidMessage } from './syntax.ts';

/**
 * How strictly a decoder reads lines. Requests must follow RFC 9112 exactly: if two servers can read one request differently, a caller can
 * smuggle a second request past the intentions. Responses may have the faults that Envoy tolerates, because they come from a server that we
 * chose, answer one request at a time, and are encoded anew before they are passed on.
 */
export interface Dialect {
  /** Matches a chunk's first line. The groups are the size and the rest of the line. */
  readonly chunkLine: RegExp;
  /** Matches what may follow a chunk's data. */
  readonly chunkEnd: RegExp;
  /** The limit for all chunk extensions of a message together. They are dropped. */
  readonly maxExtensionBytes: number;
  /** Whether a head that arrived in one piece has irregular lines, and so must be read again through `readLine` and `appendLine`. */
  needsRepair(head: string): boolean;
  /** Returns a line of a head or of trailers, normalised to end with CRLF. @throws InvalidMessage */
  readLine(line: string): string;
  /** Adds the result of `readLine` to the lines before it. */
  appendLine(lines: string[], line: string): void;
  /** @throws InvalidMessage */
  parseTrailers(text: string): HeaderList;
}

export const REQUESTS: Dialect = {
  // Extensions have the forms `;name`, `;name=token` and `;name="quoted"`, with optional blanks around `;` and `=` (RFC 9112 section 7.1.1).
  chunkLine:
    /^([0-9a-f]{1,16})((?:[ \t]*;[ \t]*[\w!#$%&'*+.^`|~-]+(?:[ \t]*=[ \t]*(?:[\w!#$%&'*+.^`|~-]+|"(?:[\t !#-[\]-~\x80-\xff]|\\[\t -~\x80-\xff])*"))?)*)\r\n$/i,
  chunkEnd: /^\r\n$/,
  maxExtensionBytes: 16 * 1024,
  needsRepair: () => false,
  readLine(line) {
    if (!line.endsWith('\r\n')) throw new InvalidMessage('line without CRLF');
    return line;
  },
  appendLine: (lines, line) => void lines.push(line),
  parseTrailers(text) {
    const { headers, host, contentLength, isChunked } = new Fields(text, 0, 'request');
    if (host !== undefined || contentLength !== undefined || isChunked) throw new InvalidMessage('host or framing in trailers');
    return headers;
  },
};

/** A line feed without a carriage return, a carriage return without a line feed, or a folded line. */
const IRREGULAR_LINE_END = /[^\r]\n|\r[^\n]|\n[ \t]/;
const FRAMING_LINES = /^(?:content-length|transfer-encoding):.*\r\n/gim;

export const RESPONSES: Dialect = {
  chunkLine: /^([0-9a-f]+)([ \t;][^\r]*)?\r\n$/i,
  chunkEnd: /^[ \t]*\r?\n$/,
  // Some servers sign every chunk of a stream, so only the length of each line is limited.
  maxExtensionBytes: Number.POSITIVE_INFINITY,
  needsRepair: (head) => IRREGULAR_LINE_END.test(head),
  readLine: (line) => `${line.slice(0, -1).replaceAll('\r', '')}\r\n`,
  appendLine(lines, line) {
    // A line that begins with a blank continues the field before it (RFC 9112 section 5.2). The status line has no continuation.
    const previous = lines.at(-1);
    const isFolded = (line.startsWith(' ') || line.startsWith('\t')) && previous !== undefined && !previous.startsWith('HTTP/');
    if (isFolded) lines[lines.length - 1] = previous.slice(0, -2);
    lines.push(line);
  },
  parseTrailers: (text) => new Fields(text.replace(FRAMING_LINES, ''), 0, 'response').headers,
};
