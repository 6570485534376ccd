import { createServer } from 'node:net';
import { MemoryLogger } from '@lictor/base/testing';
import { expect, it, onTestFinished } from 'vitest';
import { listen } from './listen.ts';

it('logs an error of a server that listens already, instead of ending the process', async () => {
  const server = createServer();
  const logger = new MemoryLogger();
  await listen(server, { host: '127.0.0.1', port: 0 }, logger);
  onTestFinished(() => void server.close());
  server.emit('error', new Error('accept EMFILE'));
  expect(logger.lines).toMatchObject([{ level: 'error', message: 'listener error', fields: { error: 'accept EMFILE' } }]);
});
