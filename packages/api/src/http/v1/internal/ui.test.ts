import { LictorError } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startTestApi } from '../../../testing/http.ts';
import { FakeServerRpc } from '../../../testing/server-rpc.ts';

const meta = { index: 5, knownLeader: false, lastContactMs: 0, consistency: 'stale', resultsFilteredByAcls: false } as const;

async function askWithoutLeader(path: string): Promise<[number, string]> {
  const server = new FakeServerRpc({
    'Internal.ServiceSummaries': (_request, { query }) => {
      if (query?.consistency !== 'stale') throw new LictorError('no-leader', 'No cluster leader');
      return { meta, value: ['{"Name":"<b>"}'] };
    },
  });
  const api = await startTestApi({ server }, { devMode: false });
  onTestFinished(() => api.close());
  const response = await api.request(`/v1/internal/ui/${path}`);
  return [response.status, await response.text()];
}

describe('/v1/internal/ui', () => {
  it('answers without a leader, unless the read has to be consistent', async () => {
    expect(await askWithoutLeader('services')).toEqual([200, String.raw`[{"Name":"\u003cb\u003e"}]`]);
    expect(await askWithoutLeader('services?consistent')).toEqual([500, 'No cluster leader']);
  });

  it.each([
    ['node/', 'Missing node name'],
    ['gateway-intentions/', 'Missing gateway name'],
    ['service-topology/web', 'Missing service kind'],
    ['service-topology/web?kind=mesh-gateway', 'Unsupported service kind "mesh-gateway"'],
  ])('refuses %s', async (path, text) => {
    expect(await askWithoutLeader(path)).toEqual([400, text]);
  });
});
