import { once } from 'node:events';
import * as http from 'node:http';
import * as http2 from 'node:http2';
import type { Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { freePorts, until } from '../../../support/process.ts';
import { type ProxyKind, SUBSETS, TestMesh } from '../../../traffic/support/mesh.ts';
import type { MeshPlan, Trial } from './random.ts';

/** What the application and the caller have got, by the names that the table in packages/proxy/PROTOCOL.md uses. */
export type Outcome = Record<string, string>;

const PROBE: Trial = {
  entry: 'sidecar',
  version: 'HTTP/1.1',
  method: 'GET',
  target: '/',
  headers: {},
  chunks: [],
  answer: { status: 200, headers: {}, grpcStatus: undefined },
};
/** A request without an answer is reported with its mesh, instead of stalling the test. */
const REQUEST_TIMEOUT_MS = 10_000;
const TARGETS = { v1: { ServiceSubset: 'v1' }, v2: { ServiceSubset: 'v2' }, external: { Service: 'external' } };
/** These headers frame a message on one connection. */
const FRAMING = new Set(['connection', 'keep-alive', 'transfer-encoding', 'content-length', 'host']);
const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** A mesh whose proxies are all of one kind: `web` and an ingress gateway call two subsets of `api`, and `external` behind a terminating gateway. */
export class Side {
  readonly mesh: TestMesh;
  readonly #ports = { sidecar: 0, ingress: 0 };
  #answer = PROBE.answer;
  #outcome: Outcome = {};

  constructor(mesh: TestMesh) {
    this.mesh = mesh;
  }

  static async create(kind: ProxyKind): Promise<Side> {
    return new Side(await TestMesh.startWith(kind));
  }

  async start(protocol: string, RequestNormalization: object): Promise<void> {
    const { mesh } = this;
    const [Port = 0] = await freePorts(1);
    await mesh.write(
      { Kind: 'proxy-defaults', Name: 'global', Config: { protocol } },
      { Kind: 'mesh', HTTP: { Incoming: { RequestNormalization } } },
      { Kind: 'service-resolver', Name: 'api', Subsets: SUBSETS },
      { Kind: 'service-resolver', Name: 'alias', Redirect: { Service: 'api', ServiceSubset: 'v2' } },
      {
        Kind: 'ingress-gateway',
        Name: 'ingress-gateway',
        Listeners: [{ Port, Protocol: protocol, Services: [{ Name: 'api', Hosts: ['api'] }] }],
      },
      { Kind: 'terminating-gateway', Name: 'terminating-gateway', Services: [{ Name: 'external' }] },
      intentionsOf('none', []),
    );
    const external = { Service: 'external', Port: await mesh.listen(this.#createApp('external', protocol)) };
    await mesh.put('/v1/catalog/register', { Node: 'outside', Address: '127.0.0.1', Service: external });
    const [{ api }] = await Promise.all([
      mesh.caller('api'),
      mesh.gateway('ingress-gateway'),
      mesh.gateway('terminating-gateway'),
      ...['v1', 'v2'].map((version) => mesh.service('api', { version, app: this.#createApp(version, protocol) })),
    ]);
    Object.assign(this.#ports, { sidecar: api, ingress: Port });
  }

  /**
   * Resolves when all proxies have the plan. The router is written after the rest of the chain, and only this router sets the probes' header to
   * this mark. It forwards their paths unchanged, and all earlier intentions deny those.
   */
  async apply({ routes, split, resolver, permissions }: MeshPlan, mark: string): Promise<void> {
    const probes = Object.entries(TARGETS).map(([name, target]) => ({
      Match: { HTTP: { PathExact: `/probe/${mark}/${name}` } },
      Destination: { ...target, RequestHeaders: { Set: { 'x-mark': mark } } },
    }));
    await this.mesh.write(
      { Kind: 'service-resolver', Name: 'api', Subsets: SUBSETS, ...resolver },
      {
        Kind: 'service-splitter',
        Name: 'api',
        Splits: [
          { Weight: 0, Service: 'external' },
          { Weight: 100, ...split },
        ],
      },
      { Kind: 'service-router', Name: 'api', Routes: [...probes, ...routes] },
      intentionsOf(mark, permissions),
    );
    for (const entry of ['sidecar', 'ingress'] as const) {
      for (const name of Object.keys(TARGETS)) {
        let last: Outcome = {};
        const hasArrived = async (): Promise<boolean> => {
          last = await this.send({ ...PROBE, entry, target: `/probe/${mark}/${name}` });
          return last.application === name && last['request x-mark'] === mark;
        };
        await until(hasArrived, () => `${this.mesh.kind}: the ${entry} reaches ${name}: ${JSON.stringify(last)}`);
      }
    }
  }

  /** Sends one request on a new connection. Only one may be in progress. */
  async send(trial: Trial): Promise<Outcome> {
    const outcome: Outcome = {};
    this.#outcome = outcome;
    this.#answer = trial.answer;
    const send = trial.version === 'HTTP/2' ? sendHttp2 : sendHttp1;
    await send(this.#ports[trial.entry], trial, outcome, AbortSignal.timeout(REQUEST_TIMEOUT_MS)).catch(
      (error: unknown) => (outcome.failure = String(error)),
    );
    return outcome;
  }

  #createApp(name: string, protocol: string): Server {
    const serve = (
      request: http.IncomingMessage | http2.Http2ServerRequest,
      response: http.ServerResponse | http2.Http2ServerResponse,
    ): void => {
      const [outcome, { status, headers, grpcStatus }] = [this.#outcome, this.#answer];
      const answer = (body: string): void => {
        const attempts = String(Number(outcome.attempts ?? 0) + 1);
        const host = request.headers[':authority'] ?? request.headers.host;
        Object.assign(outcome, { application: name, attempts, method: request.method, target: request.url, host, 'request body': body });
        note(outcome, 'request', request.headers);
        response.statusCode = status;
        for (const [key, value] of Object.entries({ date: 'Thu, 01 Jan 2026 00:00:00 GMT', ...headers })) response.setHeader(key, value);
        const sink: NodeJS.WritableStream = response;
        sink.write('answer');
        if (grpcStatus !== undefined) response.addTrailers({ 'grpc-status': grpcStatus });
        sink.end();
      };
      text(request).then(answer, () => response.destroy());
    };
    return protocol === 'http' ? http.createServer(serve) : http2.createServer(serve);
  }
}

/** Of the probes, only those with this mark are allowed. */
function intentionsOf(mark: string, permissions: MeshPlan['permissions']): object {
  const Permissions = [
    { Action: 'allow', HTTP: { PathPrefix: `/probe/${mark}/` } },
    { Action: 'deny', HTTP: { PathPrefix: '/probe/' } },
    ...permissions,
    { Action: 'allow', HTTP: { PathPrefix: '/' } },
  ];
  return { Kind: 'service-intentions', Name: 'api', Sources: [{ Name: '*', Permissions }] };
}

async function sendHttp1(
  port: number,
  { method, target: path, headers, chunks }: Trial,
  outcome: Outcome,
  signal: AbortSignal,
): Promise<void> {
  const request = http.request({
    host: '127.0.0.1',
    port,
    method,
    path,
    agent: false,
    headers: { host: 'api', ...headers },
    uniqueHeaders: [],
    signal,
  });
  for (const chunk of chunks.slice(0, -1)) request.write(chunk);
  const [response] = (await once(request.end(chunks.at(-1)), 'response')) as [http.IncomingMessage];
  Object.assign(outcome, { status: String(response.statusCode), 'response body': await text(response) });
  note(outcome, 'response', response.headers);
  note(outcome, 'trailer', response.trailers);
}

async function sendHttp2(port: number, { method, target, headers, chunks }: Trial, outcome: Outcome, signal: AbortSignal): Promise<void> {
  // The stream reports the errors of its session.
  const session = http2.connect(`http://127.0.0.1:${port}`).on('error', () => undefined);
  try {
    const stream = session.request(
      { ':method': method, ':path': target, ':authority': 'api', ...headers },
      { endStream: chunks.length === 0, signal },
    );
    stream.on('trailers', (trailers: http2.IncomingHttpHeaders) => note(outcome, 'trailer', trailers));
    for (const chunk of chunks) stream.write(chunk);
    const [head] = (await once(stream.end(), 'response')) as [http2.IncomingHttpHeaders];
    Object.assign(outcome, { status: String(head[':status']), 'response body': await text(stream) });
    note(outcome, 'response', head);
  } finally {
    session.destroy();
  }
}

/** Lines of one name count as their list (RFC 9110 section 5.3). Of a generated id only the form counts, and of a certificate the service. */
function note(outcome: Outcome, section: string, headers: http.IncomingHttpHeaders): void {
  for (const [name, lines = ''] of Object.entries(headers)) {
    if (name.startsWith(':') || FRAMING.has(name)) continue;
    const value = String(lines).replaceAll(', ', ',');
    outcome[`${section} ${name}`] =
      name === 'x-forwarded-client-cert' ? value.replace(/^.*;URI=[^;]*\/svc\//, '') : value.replace(UUID, 'a UUID');
  }
}
