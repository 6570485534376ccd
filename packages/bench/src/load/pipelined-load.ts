import { type CallersOptions, callersLoad } from './callers.ts';
import { openConnection } from './connection.ts';
import type { HttpCall } from './http-load.ts';
import type { Load } from './sample.ts';

const STATUS_LINE = Buffer.from('HTTP/1.1 200 ');

/**
 * A load that sends many copies of one GET in each write, and the next ones when all are answered. The first answer of a connection is
 * verified, and all others must have its length. That makes the client so cheap that the server can have nearly all cores.
 */
export function pipelinedLoad(port: number, call: HttpCall, options: CallersOptions & { readonly requestsInCall: number }): Load {
  const requests = Buffer.concat(Array.from({ length: options.requestsInCall }, () => call.request));
  return callersLoad(options, (events) => {
    let answerBytes: number | undefined;
    let missingBytes = 0;
    const onChunk = (chunk: Buffer): void => {
      const isFirst = answerBytes === undefined;
      answerBytes ??= missingBytes = chunk.length;
      missingBytes -= chunk.length;
      const isWrong = missingBytes < 0 || (isFirst && !(chunk.indexOf(STATUS_LINE) === 0 && chunk.includes(call.expected)));
      if (isWrong) events.onError(new Error(`wrong answer: ${chunk.toString('utf8', 0, 200)}`));
      else if (missingBytes === 0) events.onAnswer();
    };
    const socket = openConnection(port, onChunk, (error) => events.onError(error));
    return {
      call: () => {
        missingBytes = (answerBytes ?? 0) * options.requestsInCall;
        socket.write(answerBytes === undefined ? call.request : requests);
      },
      close: () => socket.destroy(),
    };
  });
}
