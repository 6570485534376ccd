import { expect, it, onTestFinished } from 'vitest';
import { startTestApi } from '../testing/http.ts';

it.each(['GET /api/demo/v2/artist', 'PUT /api/catalog/v2beta1/Service/web', 'DELETE /api/demo/v1/album/a'])(
  '%s says that the resource API is absent',
  async (line) => {
    const api = await startTestApi();
    onTestFinished(() => api.close());
    const [method = '', path = ''] = line.split(' ');
    const response = await api.request(path, { method });
    expect([response.status, await response.text()]).toEqual([
      404,
      expect.stringContaining("Consul's v2 resource API is not part of Lictor"),
    ]);
  },
);
