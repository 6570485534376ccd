import { expect, it, onTestFinished } from 'vitest';
import { createTestServer } from '../testing/index.ts';

const REDIRECTING = { Kind: 'http-route', Name: 'secure', Rules: [{ Filters: { Redirect: { Scheme: 'https' } } }] };

async function writeAt(featureLevel: number, entry: Record<string, unknown>): Promise<unknown> {
  const server = await createTestServer({ connectEnabled: false, featureLevel });
  onTestFinished(() => server.stop());
  return server.port.call('ConfigEntry.Apply', { entry });
}

it('takes a redirect only once all servers know it', async () => {
  await expect(writeAt(4, REDIRECTING)).rejects.toThrow('Redirect can be used once all servers run');
  await expect(writeAt(4, { ...REDIRECTING, Rules: [{}] })).resolves.toBeDefined();
  await expect(writeAt(5, REDIRECTING)).resolves.toBeDefined();
});
