import { type ServerRpc, UnknownMethodError } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startTestApi } from '../../../testing/http.ts';

describe('GET /v1/connect/tap/:service', () => {
  it('says that a server of an earlier release cannot tap', async () => {
    const server: ServerRpc = { call: (method) => Promise.reject(new UnknownMethodError(method)) };
    const api = await startTestApi({ server });
    onTestFinished(() => api.close());
    const response = await api.request('/v1/connect/tap/api');
    expect([response.status, await response.text()]).toEqual([400, expect.stringContaining('a version of Lictor that cannot tap')]);
  });
});
