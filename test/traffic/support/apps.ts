import { createHash } from 'node:crypto';
import {
  type Agent,
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  request,
  type Server,
  type ServerOptions,
} from 'node:http';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';

/** What an application has received, and its name. */
export interface Echo {
  readonly app: string;
  readonly target: string;
  readonly received: IncomingHttpHeaders;
  readonly body: string;
}

/** An answer of a proxy itself has no echo. */
export interface Answer extends Partial<Echo> {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

export interface Question {
  readonly method?: string;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: string;
  /** Keeps connections for further requests. Default: none. */
  readonly agent?: Agent;
}

/** RFC 6455, section 1.3. */
const WEBSOCKET_GUID = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';

/** Answers requests with an `Echo`, and returns the messages of WebSockets. */
export function createEchoApp(app: string, options: ServerOptions = {}): Server {
  return createServer(options, (incoming, response) => {
    const answer = (body: string): void => {
      const echo: Echo = { app, target: incoming.url ?? '', received: incoming.headers, body };
      response.writeHead(200, { 'content-type': 'application/json', 'x-internal': 'yes' }).end(JSON.stringify(echo));
    };
    text(incoming).then(answer, () => response.destroy());
  }).on('upgrade', echoWebSocket);
}

/** Sends a request on a new connection. Unlike `fetch`, it leaves the target and the `host` header as they are. */
export async function ask(port: number, target = '/', { body, ...options }: Question = {}): Promise<Answer> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request({ host: '127.0.0.1', port, path: target, agent: false, ...options }, resolve)
      .on('error', reject)
      .end(body);
  });
  const content = await text(response);
  const echo = content.startsWith('{') ? (JSON.parse(content) as Echo) : {};
  return { status: response.statusCode ?? 0, headers: response.headers, text: content, ...echo };
}

/** Returns the names of the applications that answer a series of requests, with the status in place of a missing name. */
export async function appsBehind(port: number): Promise<string[]> {
  const answers = await Promise.all(Array.from({ length: 20 }, () => ask(port)));
  return [...new Set(answers.map(({ app, status }) => app ?? String(status)))].sort();
}

/** Handles frames of under 126 bytes, one at a time. */
function echoWebSocket({ headers }: IncomingMessage, socket: Duplex): void {
  const accept = createHash('sha1').update(`${headers['sec-websocket-key']}${WEBSOCKET_GUID}`).digest('base64');
  socket.write(`HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\nsec-websocket-accept: ${accept}\r\n\r\n`);
  let frame = Buffer.alloc(0);
  socket.on('error', () => socket.destroy());
  socket.on('data', (chunk: Buffer) => {
    frame = Buffer.concat([frame, chunk]);
    if (frame.length < 6 + ((frame[1] ?? 0) & 0x7f)) return;
    const payload = frame.subarray(6).map((byte, at) => byte ^ frame.readUInt8(2 + (at % 4)));
    socket.write(Buffer.from([frame.readUInt8(0), payload.length, ...payload]));
    const isClose = frame[0] === 0x88;
    if (isClose) socket.end();
    frame = Buffer.alloc(0);
  });
}
