import { linesOf } from '@lictor/base/system';
import {
  applyChange,
  type ProxySnapshot,
  type ProxySnapshotChange,
  type ProxySnapshotRequest,
  SNAPSHOT_HEARTBEAT_MS,
} from '@lictor/protocol/internal';
import { TransportError } from './errors.ts';
import { apiPath, type HttpClient } from './http.ts';
import type { WriteOptions } from './query.ts';

const MAX_SILENCE_MS = 3 * SNAPSHOT_HEARTBEAT_MS;

/**
 * Yields a proxy's snapshot at the start and after each change. When the agent ends the stream, a new one is opened. If the agent ended it
 * because of an error, that request fails with the error.
 * @throws ApiError | TransportError
 */
export async function* followProxySnapshots(
  http: HttpClient,
  request: ProxySnapshotRequest,
  options: WriteOptions,
): AsyncGenerator<ProxySnapshot> {
  for (;;) {
    let snapshot: ProxySnapshot | undefined;
    for await (const line of streamLines(http, request, options)) {
      if (line === '{}') continue;
      yield (snapshot = applyChange(snapshot, parseChange(line)));
    }
    if (snapshot === undefined) throw new TransportError('broken', 'the agent has ended the stream without a snapshot');
  }
}

async function* streamLines(http: HttpClient, request: ProxySnapshotRequest, options: WriteOptions): AsyncGenerator<string> {
  const response = await http.stream('POST', apiPath('agent', 'lictor', 'proxy-snapshot'), { ...options, body: JSON.stringify(request) });
  const body = await http.expectOk(response);
  const silent = new Error('the stream of snapshots is silent');
  // A connection on which not even heartbeats arrive is dead.
  const watch = () => http.clock.setTimer(MAX_SILENCE_MS, () => body.destroy(silent));
  let silence = watch();
  try {
    for await (const line of linesOf(body)) {
      silence.cancel();
      yield line;
      silence = watch();
    }
  } catch (error) {
    if (error !== silent) throw error;
  } finally {
    silence.cancel();
    body.destroy();
  }
}

/** Parses one line of the stream. The error of `JSON.parse` is dropped, because it quotes the line, which can contain a private key. */
function parseChange(line: string): ProxySnapshotChange {
  try {
    return JSON.parse(line) as ProxySnapshotChange;
  } catch {
    throw new TransportError('broken', 'the stream of snapshots has a line that is not JSON');
  }
}
