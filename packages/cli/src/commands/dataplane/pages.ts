import { once } from 'node:events';
import { createServer } from 'node:http';
import type { HostPort } from '@lictor/protocol';
import { messageOf } from '../../framework/command.ts';

const READ_TIMEOUT_MS = 10_000;
const MAX_PAGE_BYTES = 64 * 1024 * 1024;

/** Serves texts by their path. @returns the function that stops it */
export async function servePages(address: HostPort, pages: ReadonlyMap<string, () => Promise<string>>): Promise<() => void> {
  const server = createServer(({ url = '' }, response) => {
    const answer = (status: number, text: string): void =>
      void response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8' }).end(text);
    const page = pages.get(url.replace(/\?.*/, ''));
    if (page === undefined) return answer(404, 'not found\n');
    page().then(
      (text) => answer(200, text),
      (error: unknown) => answer(500, `${messageOf(error)}\n`),
    );
  });
  await once(server.listen(address.port, address.host), 'listening');
  return () => server.close().closeAllConnections();
}

/** @throws Error unless the answer is a success */
export async function readPage(url: string, method: 'GET' | 'POST' = 'GET'): Promise<string> {
  const response = await fetch(url, { method, redirect: 'error', signal: AbortSignal.timeout(READ_TIMEOUT_MS) });
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of (response.body ?? []) as AsyncIterable<Uint8Array>) {
    if ((bytes += chunk.length) > MAX_PAGE_BYTES) throw new Error(`the answer has more than ${MAX_PAGE_BYTES} bytes`);
    chunks.push(chunk);
  }
  if (!response.ok) throw new Error(`status ${response.status}`);
  return Buffer.concat(chunks).toString();
}
