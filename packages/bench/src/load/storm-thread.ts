// The callers of a storm. They have a thread of their own, so that they do not delay the caller whose times are measured.
import { randomBytes } from 'node:crypto';
import { Agent, get } from 'node:http';
import { workerData } from 'node:worker_threads';
import { type HttpCall, httpCall, HttpConnection } from './http-load.ts';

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
const TOKEN = 'storm';
const body = randomBytes(writeBytes ?? 0).toString('base64', 0, 0.75 * (writeBytes ?? 0));
const agent = new Agent({ keepAlive: true, maxFreeSockets: callers });

for (let caller = 0; caller < callers; caller++) {
  if (writeBytes === undefined) read();
  else write(httpCall('PUT', `${path}/${caller}`, 'true', { body, token: TOKEN }));
}

/** A caller that is refused asks again at once. */
function write(call: HttpCall): void {
  const onAnswer = (): void => {
    Atomics.add(answered, 0, 1);
    connection.send(call);
  };
  const onError = ({ message }: Error): void => (message.startsWith('wrong answer') ? connection.send(call) : connection.close());
  const connection = new HttpConnection(port, { onAnswer, onError });
  connection.send(call);
}

function read(): void {
  const headers = { 'x-consul-token': TOKEN, ...(acceptsGzip && { 'accept-encoding': 'gzip' }) };
  const sent = get({ host: '127.0.0.1', port, path, agent, headers }, (response) => {
    if (isStalled) return;
    response.resume().on('close', () => {
      if (response.complete && response.statusCode === 200) Atomics.add(answered, 0, 1);
      read();
    });
  });
  sent.on('error', () => undefined);
}
