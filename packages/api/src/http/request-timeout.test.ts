import { once } from 'node:events';
import type { Server } from 'node:http';
import { connect, type Socket } from 'node:net';
import { createTestConfig } from '@lictor/config/internal/testing';
import { expect, it, onTestFinished } from 'vitest';
import { testDeps } from '../testing/http.ts';
import { FakeServerRpc } from '../testing/server-rpc.ts';
import { openListeners } from './listeners.ts';

it('closes the connection of a request that has timed out, although the client keeps its side open', async () => {
  const config = createTestConfig();
  const deps = testDeps(config, new FakeServerRpc({}));
  const shorten = (server: Server): void => void Object.assign(server, { headersTimeout: 50, connectionsCheckingInterval: 10 });
  const https = { files: deps.tls, identity: undefined, offersHttp2: false };
  const [listener] = await openListeners(
    () => config,
    (_request, response) => response.end(),
    shorten,
    https,
    deps,
  );
  const { server, address } = listener!;
  const client = connect({ host: '127.0.0.1', port: address.port!, allowHalfOpen: true });
  onTestFinished(() => {
    client.destroy();
    server.close();
  });
  const [accepted] = (await once(server, 'connection')) as [Socket];
  const [response] = await Promise.all([once(client, 'data'), once(accepted, 'close')]);
  expect(String(response)).toMatch(/^HTTP\/1.1 408 /);
});
