// A typed route with a CORS filter, which came with this release.
import { partialDeepStrictEqual } from 'node:assert/strict';
import { startCluster } from '@lictor/testing/cluster';

const cluster = await startCluster({ servers: 1 });
const { config } = cluster.agent.client;

const cors = { AllowOrigins: ['https://shop.example'], AllowMethods: ['GET'], AllowCredentials: true };
await config.write({ Kind: 'service-defaults', Name: 'api', Protocol: 'http' });
await config.write({ Kind: 'api-gateway', Name: 'edge', Listeners: [{ Name: 'web', Port: 8080, Protocol: 'http' }] });
await config.write({
  Kind: 'http-route',
  Name: 'shop',
  Parents: [{ Name: 'edge' }],
  Rules: [{ Filters: { CORS: cors }, Services: [{ Name: 'api' }] }],
});
partialDeepStrictEqual((await config.get('http-route', 'shop')).value, { Rules: [{ Filters: { CORS: cors } }] });

await cluster.stop();
