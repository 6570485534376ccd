import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it } from 'vitest';
import { freePort, lookupWith } from './system/index.ts';
import { jsonFields } from './telemetry/index.ts';
import { messageOf } from './unknown.ts';

it('messages and log lines say why a connection has failed at every address of a host', async () => {
  const lookup = lookupWith(async () => ['127.0.0.1', '::1']);
  const [error] = (await once(connect({ host: 'localhost', port: await freePort(), lookup }), 'error')) as [Error];
  expect(messageOf(error)).toMatch(/127\.0\.0\.1.*; .*::1/);
  expect(jsonFields({ error })).toEqual({ error: messageOf(error) });
});
