import { once } from 'node:events';
import { type MessagePort, parentPort, Worker, workerData } from 'node:worker_threads';

const WRITE_EVERY_MS = 100;
const WRITE_TIMEOUT_MS = 10_000;

export interface QuietWrites {
  readonly slowestMs: number;
  readonly failures: number;
}

/** Writes ten times a second while `action` runs. The writer has its own thread, so that a busy client does not count as a slow server. */
export async function writeDuring(port: number, action: () => Promise<unknown>): Promise<QuietWrites> {
  const thread = new Worker(new URL(import.meta.url), { workerData: port });
  try {
    await once(thread, 'message');
    await action();
    thread.postMessage('stop');
    return (await once(thread, 'message'))[0] as QuietWrites;
  } finally {
    await thread.terminate();
  }
}

async function writeUntilStopped(port: number, parent: MessagePort): Promise<void> {
  // The first request loads the HTTP client.
  await write(port);
  const writes = [write(port)];
  const timer = setInterval(() => writes.push(write(port)), WRITE_EVERY_MS);
  parent.postMessage('started');
  await once(parent, 'message');
  clearInterval(timer);
  const ended = await Promise.all(writes);
  const failures = ended.filter(({ isWritten }) => !isWritten).length;
  parent.postMessage({ slowestMs: Math.max(...ended.map(({ tookMs }) => tookMs)), failures } satisfies QuietWrites);
}

async function write(port: number): Promise<{ readonly isWritten: boolean; readonly tookMs: number }> {
  const startMs = performance.now();
  const answer = await fetch(`http://127.0.0.1:${port}/v1/kv/other`, {
    method: 'PUT',
    body: 'x',
    signal: AbortSignal.timeout(WRITE_TIMEOUT_MS),
  })
    .then((response) => response.text())
    .catch(() => '');
  return { isWritten: answer.trim() === 'true', tookMs: performance.now() - startMs };
}

if (parentPort !== null && import.meta.main) await writeUntilStopped(workerData as number, parentPort);
