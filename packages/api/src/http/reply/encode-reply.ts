import type { ApiRequest } from '../request/api-request.ts';
import { Answer } from './answer.ts';
import { acceptsGzip, GZIP_MIN_BYTES, gzipBody } from './gzip.ts';
import { type HeaderList, JSON_TYPE, type Reply } from './reply.ts';

const NEWLINE = Buffer.from('\n');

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
