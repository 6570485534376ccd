import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { json, startServer } from '@lictor/test-kit';
import { expect, it, onTestFinished } from 'vitest';

// The test runner keeps its own process alive, so the program needs another one. Its clock shortens the pause of a lock-delay.
const PROGRAM = `
  import { systemClock } from '@lictor/base/system';
  import { createClient, Lock, watch } from './index.ts';
  import { join } from './connect/index.ts';
  import { RETRY_MS } from './locks/constants.ts';

  const clock = { ...systemClock, setTimer: (delayMs, callback) => systemClock.setTimer(delayMs === RETRY_MS ? 50 : delayMs, callback) };
  const client = createClient({ address: process.argv[1], clock });
  console.log((await watch((query) => client.catalog.nodes(query)).next()).value.value);
  console.log(await new Lock(client, { key: 'k', sessionTtlMs: 0, tryOnce: true, waitMs: 1 }).acquire());
  console.log(await join('web', { client }).catch((error) => error.kind));
`;

it('keeps a program alive during the pauses of a watch, a lock and a join, and no longer', async () => {
  const server = await startServer(({ method, url }, response) => {
    const isRetry = server.requests.filter((request) => request.url === url).length > 1;
    if (url.includes('/session/')) json(response, { ID: 'session' });
    else if (url.includes('/kv/')) json(response, method === 'GET' ? [] : false);
    else if (!isRetry) response.writeHead(500).end('No cluster leader');
    else if (url.includes('/nodes')) json(response, []);
    else response.writeHead(404).end();
  });
  onTestFinished(() => server.close());
  const args = ['--conditions=lictor-source', '--input-type=module', '--eval', PROGRAM, server.address];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname, env: {} });
  expect(stdout).toBe('[]\nundefined\nunsupported\n');
});
