import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { connect, constants } from 'node:http2';
import { expect, it, onTestFinished } from 'vitest';
import { HTTP_EVERYWHERE, TestMesh } from '../traffic/support/mesh.ts';

it('a request that its caller cancels at once ends at the HTTP/1.1 service behind two sidecars', async () => {
  const mesh = await TestMesh.start();
  onTestFinished(() => mesh.stop());
  const app = createServer();
  await mesh.write(HTTP_EVERYWHERE);
  await mesh.service('api', { app });
  const session = connect(`http://127.0.0.1:${(await mesh.caller('api')).api}`);
  const stream = session.request({ ':path': '/' });
  const [, response] = (await once(app, 'request')) as [unknown, ServerResponse];
  stream.close(constants.NGHTTP2_CANCEL);
  // A sidecar that took the cancellation for a half-close would wait for a minute.
  await expect.poll(() => response.closed, { timeout: 45_000 }).toBe(true);
  session.destroy();
});
