// The callers of a storm. They have a thread of their own, so that they do not delay the caller whose times are measured.
import { randomBytes } from 'node:crypto';
import { Agent, request } from 'node:http';
import { workerData } from 'node:worker_threads';

export interface StormPlan {
  readonly port: number;
  readonly callers: number;
  /** Each caller writes a key of its own below this path, or reads this path. */
  readonly path: string;
  /** The size of the values; without it the callers read. */
  readonly writeBytes?: number;
  /** Whether the callers ask for an answer and never take it. */
  readonly isStalled?: boolean;
  readonly acceptsGzip?: boolean;
  /** Its only element counts the answers with the status 200. */
  readonly answered: Int32Array;
}

const { port, callers, path, writeBytes, isStalled = false, acceptsGzip = false, answered } = workerData as StormPlan;
const agent = new Agent({ keepAlive: true, maxFreeSockets: callers });
const body = writeBytes === undefined ? undefined : randomBytes(writeBytes);
const headers = { 'x-consul-token': 'storm', ...(acceptsGzip && { 'accept-encoding': 'gzip' }) };

for (let caller = 0; caller < callers; caller++) call(caller);

function call(caller: number): void {
  const what = body === undefined ? { path } : { path: `${path}/${caller}`, method: 'PUT' };
  const sent = request({ host: '127.0.0.1', port, agent, headers, ...what }, (response) => {
    if (isStalled) return;
    response.resume().on('close', () => {
      if (response.complete && response.statusCode === 200) Atomics.add(answered, 0, 1);
      call(caller);
    });
  });
  // A caller whose connection fails before an answer gives up.
  sent.on('error', () => undefined).end(body);
}
