import { LictorError } from '@lictor/protocol/internal';
import { afterEach, describe, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../../testing/http.ts';
import { readReply } from '../../testing/server-rpc.ts';

let api: TestApi | undefined;
afterEach(() => api?.close());

/** Repeats the query with the index of the previous answer, as clients that watch do. */
async function ask(path: string, index?: string): Promise<{ readonly status: number; readonly index: string }> {
  const response = await (api as TestApi).request(index === undefined ? path : `${path}?index=${index}&wait=50ms`);
  await response.text();
  return { status: response.status, index: response.headers.get('x-consul-index') ?? '' };
}

describe('a blocking query for missing data', () => {
  it('GET /v1/query/:id waits for some query to change, and answers 404 with that index', async () => {
    api = await startTestApi({}, { devMode: false });
    const id = '67326b8c-7409-7135-e864-7ae009ae0252';
    api.server.handlers = {
      'PreparedQuery.Get': () => {
        throw new LictorError('not-found', 'Query not found');
      },
      'PreparedQuery.List': () => readReply([], { index: 7 }),
    };
    expect(await ask(`/v1/query/${id}`)).toEqual({ status: 404, index: '1' });
    expect(await ask(`/v1/query/${id}`, '1')).toEqual({ status: 404, index: '7' });
    const calls = api.server.calls.map(({ method, options }) => [method, options?.query?.minIndex]);
    expect(calls).toEqual([
      ['PreparedQuery.Get', undefined],
      ['PreparedQuery.Get', 1],
      ['PreparedQuery.List', 1],
      ['PreparedQuery.Get', undefined],
    ]);
  });
});
