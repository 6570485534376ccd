import { connect, type IncomingHttpHeaders } from 'node:http2';
import { createServer, type Server } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { framed } from './raw-grpc.ts';
import { callersLoad, type CallersOptions, type CreateCaller } from './callers.ts';
import { httpCall, httpCallers, httpLoad } from './http-load.ts';
import { createHttp2Application, type Http2Exchange, http2Callers, http2Load } from './http2-load.ts';
import type { Load } from './sample.ts';
import { echoLoad, TcpApplication } from './tcp-load.ts';

const PATH = '/items/42?view=full';
const BODY = 'x'.repeat(256);

/** What a client, two sidecars and an application all speak. */
export interface Protocol {
  /** The `Protocol` of the service. */
  readonly name: 'tcp' | 'http' | 'http2' | 'grpc';
  createApplication(): Server;
  load(port: number, options: CallersOptions): Load;
}

export const TCP: Protocol = { name: 'tcp', createApplication: () => new TcpApplication().server, load: echoLoad };

export const HTTP1: Protocol = {
  name: 'http',
  createApplication: () => createHttp1Application(BODY),
  load: (port, options) => httpLoad(port, [httpCall('GET', PATH, BODY)], options),
};

const ORIGIN = { ':scheme': 'http', ':authority': '127.0.0.1' };

export const HTTP2_GET: Http2Exchange = {
  request: { headers: { ':method': 'GET', ...ORIGIN, ':path': PATH } },
  response: { headers: { ':status': '200', 'content-type': 'text/plain' }, body: Buffer.from(BODY) },
};

export const HTTP2: Protocol = overHttp2('http2', HTTP2_GET);

export const GRPC_CALL: Http2Exchange = {
  request: {
    headers: { ':method': 'POST', ...ORIGIN, ':path': '/bench.Items/Get', 'content-type': 'application/grpc', te: 'trailers' },
    body: framed(Buffer.from(PATH)),
  },
  response: {
    headers: { ':status': '200', 'content-type': 'application/grpc' },
    body: framed(Buffer.from(BODY)),
    trailers: { 'grpc-status': '0' },
  },
};

/** Unary calls with a message in each direction and the status in trailers. */
export const GRPC: Protocol = overHttp2('grpc', GRPC_CALL);

/** Makes one call with node:http2, because the load's client does not decode trailers. @throws Error unless the answer is the application's */
export async function verifyGrpc(port: number): Promise<void> {
  const { request, response } = GRPC_CALL;
  const session = connect(`http://127.0.0.1:${port}`).on('error', () => undefined);
  let status: unknown;
  const stream = session
    .request({ ...request.headers })
    .on('trailers', (trailers: IncomingHttpHeaders) => (status = trailers['grpc-status']));
  const body = await buffer(stream.end(request.body)).finally(() => session.destroy());
  if (status !== '0' || !body.equals(response.body)) throw new Error(`wrong answer to a gRPC call, with status ${String(status)}`);
}

export interface SizedProtocol extends Protocol {
  readonly name: 'tcp' | 'http' | 'http2';
  callersOf(port: number): CreateCaller;
}

/** GET requests whose responses have a body of this size. The `tcp` service speaks HTTP/1.1, which its sidecars only relay. */
export function withResponsesOf(name: SizedProtocol['name'], bytes: number): SizedProtocol {
  const body = 'x'.repeat(bytes);
  const exchange = { ...HTTP2_GET, response: { ...HTTP2_GET.response, body: Buffer.from(body) } };
  const callersOf = (port: number): CreateCaller =>
    name === 'http2' ? http2Callers(port, exchange, { streamsPerConnection: Infinity }) : httpCallers(port, [httpCall('GET', PATH, BODY)]);
  return {
    name,
    callersOf,
    createApplication: () => (name === 'http2' ? createHttp2Application(exchange) : createHttp1Application(body)),
    load: (port, options) => callersLoad(options, callersOf(port)),
  };
}

/** The application answers every chunk without parsing it, so that it takes little processor time from the sidecars. */
function createHttp1Application(body: string): Server {
  const response = Buffer.from(`HTTP/1.1 200 OK\r\ncontent-type: text/plain\r\ncontent-length: ${body.length}\r\n\r\n${body}`);
  return createServer({ noDelay: true }, (socket) => socket.on('error', () => undefined).on('data', () => socket.write(response)));
}

function overHttp2(name: Protocol['name'], exchange: Http2Exchange): Protocol {
  return { name, createApplication: () => createHttp2Application(exchange), load: (port, options) => http2Load(port, exchange, options) };
}
