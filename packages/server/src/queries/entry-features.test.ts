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

it.each([
  ['Mirrors', { Kind: 'http-route', Rules: [{ Filters: { Mirrors: [{ Name: 'next' }] } }] }],
  ['Protocol', { Kind: 'http-route', Rules: [{ Services: [{ Name: 'web', Protocol: 'http' }] }] }],
  ['Address', { Kind: 'tcp-route', Services: [{ Name: 'db', Address: 'db.test:5432' }] }],
  ['BackendTLS', { Kind: 'tcp-route', Services: [{ Name: 'db', BackendTLS: { ServerName: 'db.test' } }] }],
  ['ServerName', { Kind: 'api-gateway', Listeners: [{ Name: 'db', Port: 443, Protocol: 'tcp', ServerName: 'db.test' }] }],
])('takes the field %s only once all servers know it', async (name, entry) => {
  await expect(writeAt(4, { ...entry, Name: 'new' })).rejects.toThrow(`${name} can be used once all servers run`);
  await expect(writeAt(5, { ...entry, Name: 'new' })).resolves.toBeDefined();
});
