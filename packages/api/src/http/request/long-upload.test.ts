import { once } from 'node:events';
import { createServer, type IncomingMessage, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { isLongUploadTimeout, readLongUpload } from './long-upload.ts';

it('a long upload goes on after the time limit of a request', async () => {
  const server = createServer({ requestTimeout: 50, connectionsCheckingInterval: 10 }, (message, response) => {
    void text(readLongUpload(message)).then((body) => response.end(body));
  });
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const upload = request({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, method: 'PUT' });
  upload.write('before ');
  const [error, socket] = (await once(server, 'clientError')) as [Error, object];
  expect([isLongUploadTimeout(error, socket), isLongUploadTimeout(new Error('invalid chunk'), socket)]).toEqual([true, false]);
  const [response] = (await once(upload.end('after'), 'response')) as [IncomingMessage];
  expect(await text(response)).toBe('before after');
  expect(isLongUploadTimeout(error, socket)).toBe(false);
});
