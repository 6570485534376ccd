import type { Readable } from 'node:stream';

/** Splits a stream at line feeds only. Node's `readline` also splits at U+2028 and U+2029, which JSON allows inside a string. */
export async function* linesOf(stream: Readable): AsyncGenerator<string> {
  let unfinished = '';
  for await (const chunk of stream.setEncoding('utf8') as AsyncIterable<string>) {
    const lines = chunk.split('\n');
    lines[0] = unfinished + lines[0];
    unfinished = lines.pop() ?? '';
    yield* lines;
  }
  if (unfinished !== '') yield unfinished;
}
