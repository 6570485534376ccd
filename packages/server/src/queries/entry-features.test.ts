import { expect, it, onTestFinished } from 'vitest';
import { createTestServer } from '../testing/index.ts';

async function writeAt(featureLevel: number, entry: Record<string, unknown>): Promise<unknown> {
  const server = await createTestServer({ connectEnabled: false, featureLevel });
  onTestFinished(() => server.stop());
  return server.port.call('ConfigEntry.Apply', { entry });
}

it.each([
  ['Redirect', { Redirect: { Scheme: 'https' } }],
  ['CORS', { CORS: { AllowOrigins: ['*'] } }],
  ['the Hostname of URLRewrite', { URLRewrite: { Hostname: 'inner.test' } }],
])('takes %s only once all servers know it', async (name, Filters) => {
  const route = { Kind: 'http-route', Name: 'new', Rules: [{ Filters }] };
  await expect(writeAt(4, route)).rejects.toThrow(`${name} can be used once all servers run`);
  await expect(writeAt(4, { ...route, Rules: [{}] })).resolves.toBeDefined();
  await expect(writeAt(5, route)).resolves.toBeDefined();
});
