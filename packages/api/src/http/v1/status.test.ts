import type { RaftStats } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startTestApi } from '../../testing/http.ts';
import { readReply } from '../../testing/server-rpc.ts';

describe('the readiness probe', () => {
  it.each([
    ['a server that is ready', true, true, 200],
    ['a server that is not', true, false, 503],
    ['a client, whose call would describe another agent', false, true, 404],
  ])('of %s', async (_name, server, isReady, status) => {
    const api = await startTestApi({}, { server });
    onTestFinished(() => api.close());
    api.server.handlers = { 'Status.RaftStats': () => readReply({ isReady } as RaftStats) };
    expect((await api.request('/v1/status/lictor/ready')).status).toBe(status);
  });
});
