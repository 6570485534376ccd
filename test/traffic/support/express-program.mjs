// A user's program, which scripts/check-packages.mjs runs with the packed packages. Express stays out of the repository's own dependencies.
import { equal } from 'node:assert/strict';
import { join } from '@lictor/sdk/connect';
import { startCluster } from '@lictor/testing/cluster';
import express from 'express';

const cluster = await startCluster();
const { client } = cluster.agent;
const Permissions = [{ Action: 'deny', HTTP: { PathPrefix: '/admin' } }];
await client.config.set({ Kind: 'service-defaults', Name: 'api', Protocol: 'http' });
await client.config.set({ Kind: 'service-intentions', Name: 'api', Sources: [{ Name: 'web', Permissions }] });
const [api, web] = await Promise.all([join('api', { client }), join('web', { client })]);

const app = express().post('/:page', express.text(), (request, response) => response.send(`${request.body}, ${request.caller.service}`));
api.createServer(app).listen(0, '127.0.0.1');
await web.waitFor('api');
const post = (page) => web.fetch(`http://api.service.consul/${page}`, { method: 'POST', body: 'hello' });
equal(await (await post('greet')).text(), 'hello, web');
equal((await post('admin')).status, 403);

await Promise.all([web.close(), api.close()]);
await cluster.stop();
