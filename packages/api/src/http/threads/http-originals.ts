import type { Originals } from '../../threads/originals.ts';
import { RequestReader } from '../direct/request-reader.ts';
import type { Dispatcher } from '../dispatch.ts';
import type { Answer } from '../reply/answer.ts';
import type { HttpCopy } from './messages.ts';

/** The kept answers of the HTTP API, by the bytes of their requests. */
export function httpOriginals(dispatcher: Dispatcher, maxHeaderBytes: number): Originals<Answer, HttpCopy> {
  const reader = new RequestReader(maxHeaderBytes);
  const paths = new WeakMap<Answer, string>();
  return {
    find: (key, requests) => {
      // The reader refuses a request whose body is missing, so the key is exactly one whole request.
      const request = reader.read(Buffer.from(key, 'latin1'), 0);
      const kept = request?.method === 'GET' && request.end === key.length ? dispatcher.keptForThreads(request, requests) : undefined;
      if (kept !== undefined && !paths.has(kept.answer)) paths.set(kept.answer, kept.endpoint.path);
      return kept?.answer;
    },
    copyOf: (answer) => {
      // The main thread writes the head in the encoding of a body of text.
      const [head, body] =
        typeof answer.body === 'string' ? [bytesOf(answer.head), bytesOf(answer.body)] : [answer.head, answer.body.toString('latin1')];
      return { copy: { head, body, path: paths.get(answer) ?? '' }, sizeBytes: head.length + body.length };
    },
    onServed: (path, count, meanMs) => dispatcher.measureReads(path, count, meanMs),
  };
}

/** Returns the UTF-8 of a text, with one character for each byte. */
function bytesOf(text: string): string {
  return Buffer.from(text).toString('latin1');
}
