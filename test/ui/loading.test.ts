import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { TestAgent } from '../support/agent.ts';

/** The bundle's loader reads each chunk as text. Their names are arbitrary, so the hook knows fastify by its error codes. */
const HOOK = `
import fs from 'node:fs';
const read = fs.readFileSync;
fs.readFileSync = (...args) => {
  const text = read(...args);
  if (typeof text === 'string' && text.includes('FST_ERR_')) fs.writeFileSync('fastify-loaded', '');
  return text;
};`;

it('an agent loads fastify for the first request to the web UI, and not for the API', async () => {
  const agent = await TestAgent.create();
  const hook = join(agent.folder, 'hook.mjs');
  writeFileSync(hook, HOOK);
  vi.stubEnv('NODE_OPTIONS', `--import="${hook}"`);
  onTestFinished(() => void vi.unstubAllEnvs());
  onTestFinished(() => agent.stop());
  await agent.start('-dev');
  const isLoaded = () => existsSync(join(agent.folder, 'fastify-loaded'));
  await agent.json('/v1/kv/color', { method: 'PUT', body: 'red' });
  for (const path of ['agent/self', 'internal/ui/services', 'connect/traffic']) await agent.json(`/v1/${path}`);
  expect(isLoaded()).toBe(false);
  await agent.json('/ui/api/settings');
  expect(isLoaded()).toBe(true);
});
