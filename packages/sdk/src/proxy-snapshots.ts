import { createInterface } from 'node:readline';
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
 * Yields a proxy's snapshot, and again after each change. When the agent ends a stream, the next one goes on or fails with the reason.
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
  const lines = createInterface({ input: body });
  // A connection on which not even heartbeats arrive is dead.
  const watch = () => http.clock.setTimer(MAX_SILENCE_MS, () => lines.close());
  let silence = watch();
  try {
    for await (const line of lines) {
      silence.cancel();
      yield line;
      silence = watch();
    }
  } finally {
    silence.cancel();
    lines.close();
    body.destroy();
  }
}

/** The parser's own error would quote the line, which can have a private key. */
function parseChange(line: string): ProxySnapshotChange {
  try {
    return JSON.parse(line) as ProxySnapshotChange;
  } catch {
    throw new TransportError('broken', 'the stream of snapshots has a line that is not JSON');
  }
}
