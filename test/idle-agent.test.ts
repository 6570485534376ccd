import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { TestAgent } from './support/agent.ts';

/** Node lists the built-in modules that a process has loaded. grpc-js shows by HTTP/2. */
const HOOK = `process.once('exit', () => require('node:fs').writeFileSync('modules.txt', process.moduleLoadList.join('\\n')));`;

it('a development agent without a connection by gRPC or TLS has loaded neither', async () => {
  const agent = await TestAgent.create();
  onTestFinished(() => agent.stop());
  const hook = join(agent.folder, 'hook.cjs');
  writeFileSync(hook, HOOK);
  agent.ownEnvironment = { NODE_OPTIONS: `--require="${hook}"` };
  await agent.start('-dev');
  await agent.json('/v1/kv/color', { method: 'PUT', body: 'red' });
  await agent.process.stop();
  const modules = readFileSync(join(agent.folder, 'modules.txt'), 'utf8');
  expect(modules.match(/(?<=^NativeModule )(http|http2|tls)$/gm)).toEqual(['http']);
});
