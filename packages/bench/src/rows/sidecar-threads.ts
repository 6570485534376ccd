import type { IssuedCert } from '@lictor/protocol/internal';
import { createHttp2Application, type Http2Exchange, http2Load } from '../load/http2-load.ts';
import { HTTP2, HTTP2_GET } from '../load/protocols.ts';
import type { Load } from '../load/sample.ts';
import type { Row } from '../row.ts';
import { DevAgent } from '../targets/agent.ts';
import type { Scope } from '../targets/scope.ts';
import { createProxy, registerService, startDestination, untilAnswered } from '../targets/sidecars.ts';
import type { Target } from '../targets/target.ts';

const CONNECTIONS = 8;
const STREAMS_PER_CONNECTION = 64;

/** A request with the headers of a browser. Repeating them costs the client a byte each, and the application does not read them. */
const EXCHANGE: Http2Exchange = {
  request: {
    headers: {
      ...HTTP2_GET.request.headers,
      'user-agent': 'Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0',
      accept: 'application/json, text/plain, */*',
      'accept-language': 'en-US,en;q=0.5',
      'accept-encoding': 'gzip, deflate, br, zstd',
      referer: 'https://shop.example/items',
      origin: 'https://shop.example',
      cookie: 'session=0123456789abcdef0123456789abcdef',
      'sec-fetch-dest': 'empty',
      'sec-fetch-mode': 'cors',
      'sec-fetch-site': 'same-origin',
    },
  },
  response: {
    headers: { ...HTTP2_GET.response.headers, 'cache-control': 'private, max-age=0', etag: '"5f3a9c"', vary: 'accept-encoding' },
    body: Buffer.from('ok'),
  },
};

/** Measures a sidecar that may start threads against one that may not. */
export const sidecarThreadRows: readonly Row[] = [
  {
    name: 'a second core: HTTP/2 through a sidecar',
    unit: 'req/s',
    better: 'more',
    goal: { ratio: 1.6 },
    peer: 'one thread',
    warmUpMs: 5000,
    start: startCallee,
  },
];

/** The client presents a mesh certificate itself, and sends many requests in each write, so that the one sidecar does most of the work. */
async function startCallee(target: Target, scope: Scope): Promise<Load> {
  const agent = await DevAgent.start(target, scope);
  const api = await startDestination(scope, 'api', { ...HTTP2, createApplication: () => createHttp2Application(EXCHANGE) });
  await registerService(agent, api, []);
  const sidecar = createProxy(scope, agent, ['-sidecar-for', api.name]);
  sidecar.start();
  const { CertPEM: cert, PrivateKeyPEM: key } = await agent.readCa<IssuedCert>('leaf/web');
  const load = http2Load(api.publicPort, EXCHANGE, {
    program: sidecar,
    callers: CONNECTIONS * STREAMS_PER_CONNECTION,
    streamsPerConnection: STREAMS_PER_CONNECTION,
    tls: { cert, key, ALPNProtocols: ['h2'], rejectUnauthorized: false },
  });
  await untilAnswered(load, api.name, [sidecar]);
  return load;
}
