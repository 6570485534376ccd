import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { refusedAnswerBytes } from '@lictor/base/system';

/** The part of an HTTP answer that a check reads. */
export type HttpAnswer = Readable & Pick<IncomingMessage, 'statusCode' | 'statusMessage' | 'headers'>;

const STATUS_LINE = /^HTTP\/\d\.\d +(\d{3})(?: (.*))?$/;

/**
 * Reads an answer that Node's parser refuses and Go's client accepts: with spaces or signs in a header's name, with two equal lengths or an
 * empty one. The body is the part that arrived with the headers, which is enough for a check's output. Undefined when it is no HTTP answer.
 */
export function readRefusedAnswer(error: unknown): HttpAnswer | undefined {
  const text = refusedAnswerBytes(error)?.toString('latin1') ?? '';
  const end = /\r?\n\r?\n/.exec(text);
  if (end === null) return undefined;
  const [first = '', ...lines] = text.slice(0, end.index).split(/\r?\n/);
  const status = STATUS_LINE.exec(first);
  if (status === null || lines.some((line) => !line.includes(':') && !/^[ \t]/.test(line))) return undefined;
  const valuesOf = (name: string): string[] => {
    const values = lines.filter((line) => line.slice(0, line.indexOf(':')).trim().toLowerCase() === name);
    return values.map((line) => line.slice(line.indexOf(':') + 1).trim());
  };
  const [length = '', ...others] = valuesOf('content-length');
  if (!/^\d*$/.test(length) || others.some((other) => other !== length)) return undefined;
  const body = text.slice(end.index + end[0].length);
  const [location] = valuesOf('location');
  return Object.assign(Readable.from([Buffer.from(length === '' ? body : body.slice(0, Number(length)), 'latin1')]), {
    statusCode: Number(status[1]),
    statusMessage: status[2] ?? '',
    headers: location === undefined ? {} : { location },
  });
}
