import { once } from 'node:events';
import { type ClientHttp2Session, connect } from 'node:http2';
import type { LoadOptions, LoadResult } from './http-load.ts';

/** The number of connections over which the streams are spread. */
const SESSIONS = 4;

/** Sends GET requests over HTTP/2 without TLS. `connections` is the number of streams that are open at a time. */
export async function loadHttp2({ host, port, connections, durationMs, latenciesMs }: Omit<LoadOptions, 'request'>): Promise<LoadResult> {
  const sessions = Array.from({ length: SESSIONS }, () => connect(`http://${host}:${port}`).on('error', () => undefined));
  await Promise.all(sessions.map((session) => once(session, 'connect')));
  const endMs = performance.now() + durationMs;
  let completed = 0;
  let inTime = 0;
  let errors = 0;
  const sendUntilEnd = async (session: ClientHttp2Session): Promise<void> => {
    for (let sentMs = performance.now(); sentMs < endMs; ) {
      if (!(await succeeds(session))) errors++;
      const nowMs = performance.now();
      latenciesMs?.push(nowMs - sentMs);
      completed++;
      if (nowMs < endMs) inTime++;
      sentMs = nowMs;
    }
  };
  await Promise.all(sessions.flatMap((session) => Array.from({ length: connections / SESSIONS }, () => sendUntilEnd(session))));
  for (const session of sessions) session.close();
  return { requestsPerSecond: (inTime / durationMs) * 1000, completed, errors };
}

function succeeds(session: ClientHttp2Session): Promise<boolean> {
  return new Promise((resolve) => {
    let isOk = false;
    session
      .request({ ':path': '/items/42?view=full' })
      .on('response', (headers) => (isOk = headers[':status'] === 200))
      .on('error', () => (isOk = false))
      .on('close', () => resolve(isOk))
      .resume();
  });
}
