import { type Clock, sleep } from '@lictor/base';
import type { UiEvent } from '@lictor/protocol/internal';
import { JSON_TYPE, type Reply, textReply } from '../reply/reply.ts';
import type { EventStream } from './event-stream.ts';

/** The least time from an answer to the next blocking query, and to the next poll. */
const BLOCKING_PAUSE_MS = 500;
const POLLING_PAUSE_MS = 1_000;
/** After a long answer the pause is longer, so that a path costs at most 2 MB each second. */
const BYTES_PER_MS = 2_000;
const MAX_BODY_BYTES = 64 * 1024 * 1024;
/** The paths that are polled, because their answers can change without a new index. */
const POLLED = /^\/v1\/(?:connect\/traffic|connect\/intentions\/suggest|operator\/|peering)/;
/** A watched path cannot have these parameters: the watch sets `index` and `wait` itself, and a token would come back in every event. */
const RESERVED_PARAMETERS = ['index', 'wait', 'token'];

export interface PathWatchDeps {
  readonly read: (url: string) => Promise<Reply>;
  readonly stream: Pick<EventStream, 'send'>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** The JSON of a `UiEvent` up to its body, and the body. They stay apart, so that a long answer is neither parsed nor copied. */
type EventText = readonly [head: string, body: Buffer];

/**
 * Sends the path's answer, and each later one that differs. It reads again only when the client has taken the last event, so a slow client
 * skips states and nothing queues up. @throws the signal's reason
 */
export async function watchPath(path: string, { read, stream, clock, signal }: PathWatchDeps): Promise<void> {
  const question = path.indexOf('?');
  const query = new URLSearchParams(question < 0 ? '' : path.slice(question));
  const reserved = RESERVED_PARAMETERS.find((name) => query.has(name));
  if (reserved !== undefined) return stream.send(...encodeEvent(path, textReply(400, `A watched path cannot have ?${reserved}`)), '}');

  let sent: EventText | undefined;
  let index: string | undefined;
  for (;;) {
    const reply = await read(index === undefined ? path : `${path}${question < 0 ? '?' : '&'}index=${index}&wait=1m`);
    signal.throwIfAborted();
    const [head, body] = encodeEvent(path, requireJson(reply));
    if (sent?.[0] !== head || !sent[1].equals(body)) await stream.send(head, body, '}');
    sent = [head, body];
    // The index of any other error is a placeholder, on which a query cannot block.
    const canBlock = (reply.status === 200 || reply.status === 404) && !POLLED.test(path);
    index = canBlock ? headerOf(reply, 'x-consul-index') : undefined;
    await sleep(clock, Math.max(index === undefined ? POLLING_PAUSE_MS : BLOCKING_PAUSE_MS, reply.body.length / BYTES_PER_MS), signal);
  }
}

function requireJson(reply: Reply): Reply {
  if (reply.body.length > MAX_BODY_BYTES) return textReply(413, `The answer is longer than ${MAX_BODY_BYTES} bytes`);
  return reply.status !== 200 || reply.contentType === JSON_TYPE ? reply : textReply(406, 'The answer is not JSON');
}

function encodeEvent(Path: string, reply: Reply): EventText {
  const Filtered = headerOf(reply, 'x-consul-results-filtered-by-acls') === 'true';
  const head = JSON.stringify({ Path, Status: reply.status, Filtered } satisfies Omit<UiEvent, 'Body'>);
  const body = reply.status === 200 ? reply.body || 'null' : JSON.stringify(reply.body.toString());
  return [`${head.slice(0, -1)},"Body":`, typeof body === 'string' ? Buffer.from(body) : body];
}

function headerOf({ headers }: Reply, name: string): string | undefined {
  return headers.find((_value, position) => position % 2 === 1 && headers[position - 1]?.toLowerCase() === name);
}
