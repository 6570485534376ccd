import { once } from 'node:events';
import { type IncomingMessage, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { connect } from 'node:net';
import * as grpc from '@grpc/grpc-js';
import { type Clock, isObject, joinHostPort, lazyValue, messageOf, shareCalls } from '@lictor/base';
import { lookupWith, type Page, registerGrpcResolver, resolveHostNow, Unavailable } from '@lictor/base/system';
import { Trust } from '@lictor/pki/internal';
import { decode, LictorError, schema } from '@lictor/protocol/internal';
import { decodeMessage, encodeMessage } from '@lictor/xds/internal';
import { statusOf, toBuffer } from './server-client.ts';

const { integer, list, object, oneOf, optional, record, string } = schema;

const httpGet = object({
  host: string(),
  port: integer(0, 65_535),
  path: string(),
  scheme: optional(oneOf('HTTP', 'HTTPS')),
  httpHeaders: list(object({ name: string(), value: string() })),
});
const probe = object({
  httpGet: optional(httpGet),
  tcpSocket: optional(object({ host: string(), port: integer(0, 65_535) })),
  grpc: optional(object({ port: integer(0, 65_535), service: string() })),
  timeoutSeconds: integer(0),
});

/** A probe of a container, as Kubernetes writes it. */
type Probe = schema.Infer<typeof probe>;

/** These are the kubelet's values. Applications recognise its probes by the start of the user agent. */
const DEFAULT_TIMEOUT_SECONDS = 1;
const MAX_REQUESTS = 10;
const MAX_BODY_BYTES = 10 * 1024;
const MAX_HEADER_BYTES = 10 * 1024 * 1024;
const REDIRECTS = new Set([301, 302, 303, 307, 308]);
const DEFAULT_HEADERS = { 'user-agent': ['kube-probe/1'], accept: ['*/*'] };
/** The kubelet does not verify the application's certificate. */
const UNVERIFIED = new Trust({ isVerified: false, caPems: [] });
const toGrpcTarget = lazyValue(() => registerGrpcResolver(grpc.experimental, 'lictor-probe', resolveHostNow));

/**
 * Returns the page `/probes/NAME` of each probe in a JSON text. Any host may ask for these pages, without an intention. So a page shows
 * nothing of the application's answer, and requests that overlap share one run.
 * @param defaultHost The host of the probes that name none
 * @throws LictorError `invalid-argument`
 */
export function probePages(json: string, defaultHost: string, clock: Clock): ReadonlyMap<string, Page> {
  return new Map(
    Object.entries(parseProbes(json)).map(([name, each]) => [`/probes/${name}`, shareCalls(() => runProbe(each, defaultHost, clock))]),
  );
}

function parseProbes(json: string): Readonly<Record<string, Probe>> {
  try {
    const probes = decode(record(probe), JSON.parse(json || '{}'));
    for (const [name, { httpGet: http, tcpSocket, grpc: health }] of Object.entries(probes)) {
      const [action, ...others] = [http, tcpSocket, health].filter((each) => each !== undefined);
      if (!action?.port || others.length > 0) throw new Error(`${name} needs exactly one of httpGet, tcpSocket and grpc, with a port`);
    }
    return probes;
  } catch (error) {
    throw new LictorError('invalid-argument', `invalid probes: ${messageOf(error)}`, { cause: error });
  }
}

async function runProbe({ httpGet: http, tcpSocket, grpc: health, timeoutSeconds }: Probe, host: string, clock: Clock): Promise<string> {
  const over = new AbortController();
  const { signal } = over;
  const timer = clock.setTimer((timeoutSeconds || DEFAULT_TIMEOUT_SECONDS) * 1000, () => over.abort());
  try {
    if (http !== undefined) await probeHttp({ ...http, host: http.host || host }, signal);
    if (tcpSocket !== undefined) await probeTcp(tcpSocket.host || host, tcpSocket.port, signal);
    if (health !== undefined) await probeGrpc(joinHostPort(host, health.port), health.service, signal);
    return 'ok\n';
  } catch (error) {
    if (error instanceof Unavailable) throw error;
    // Only the code is shown, because a message may quote the application.
    const code = isObject(error) && 'code' in error ? String(error.code) : 'an invalid answer';
    throw new Unavailable(signal.aborted ? 'the application has not answered in time' : `the probe has failed with ${code}`);
  } finally {
    timer.cancel();
  }
}

/** Follows redirects on the same host, and takes one to another host as a success, as the kubelet does. */
async function probeHttp(
  { scheme = 'HTTP', host, port, path, httpHeaders }: schema.Infer<typeof httpGet>,
  signal: AbortSignal,
): Promise<void> {
  const given = Object.entries(Object.groupBy(httpHeaders, ({ name }) => name.toLowerCase()));
  const all = { ...DEFAULT_HEADERS, ...Object.fromEntries(given.map(([name, same = []]) => [name, same.map(({ value }) => value)])) };
  // An empty value removes a default header. Node takes a list for no header that may occur only once.
  const headers = Object.fromEntries(
    Object.entries(all).flatMap(([name, values]) => (values[0] === '' ? [] : [[name, values.length === 1 ? values[0] : values]])),
  );
  let url = new URL(`${scheme.toLowerCase()}://${joinHostPort(host, port)}${path.startsWith('/') ? '' : '/'}${path}`);
  for (let requests = 0; requests < MAX_REQUESTS; requests++) {
    const isTls = url.protocol === 'https:';
    const options = {
      ...(isTls && UNVERIFIED.optionsFor(url.hostname)),
      headers,
      agent: false,
      maxHeaderSize: MAX_HEADER_BYTES,
      // The kubelet accepts lines that end without CR. Nothing can be smuggled, because the connection carries only this response.
      insecureHTTPParser: true,
      lookup: lookupWith(resolveHostNow),
      signal,
    };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = (isTls ? httpsRequest : httpRequest)(url, options, resolve).on('error', reject).end();
      // Without this listener Node reports neither a response nor an error, and all later probes would wait for this one.
      request.on('upgrade', (_response, socket) => {
        socket.destroy();
        reject(new Unavailable('the application has answered with status 101'));
      });
    });
    await discardBody(response);
    const {
      statusCode = 0,
      headers: { location },
    } = response;
    if (statusCode < 200 || statusCode >= 400) throw new Unavailable(`the application has answered with status ${statusCode}`);
    const next = REDIRECTS.has(statusCode) && location !== undefined ? new URL(location, url) : undefined;
    if (next?.hostname !== url.hostname) return;
    url = next;
  }
  throw new Unavailable('the application has redirected too often');
}

/** Reads as much as the kubelet, so that the application sees no reset after a short answer. */
async function discardBody(response: IncomingMessage): Promise<void> {
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) if ((bytes += chunk.length) >= MAX_BODY_BYTES) return;
}

async function probeTcp(host: string, port: number, signal: AbortSignal): Promise<void> {
  const socket = connect({ host, port, lookup: lookupWith(resolveHostNow) });
  await once(socket, 'connect', { signal }).finally(() => socket.destroy());
}

async function probeGrpc(address: string, service: string, signal: AbortSignal): Promise<void> {
  const options = { 'grpc.enable_http_proxy': 0, 'grpc.use_local_subchannel_pool': 1, 'grpc.primary_user_agent': 'kube-probe/1' };
  const client = new grpc.Client(toGrpcTarget()(address), grpc.credentials.createInsecure(), options);
  const answer = await new Promise<Uint8Array>((resolve, reject) => {
    const request = encodeMessage('grpc.health.v1.HealthCheckRequest', { service });
    const call = client.makeUnaryRequest('/grpc.health.v1.Health/Check', toBuffer, toBuffer, request, (error, bytes) =>
      bytes === undefined ? reject(Object.assign(new Error(), { code: grpc.status[statusOf(error)] })) : resolve(bytes),
    );
    signal.addEventListener('abort', () => call.cancel());
  }).finally(() => client.close());
  const { status = 'UNKNOWN' } = decodeMessage('grpc.health.v1.HealthCheckResponse', answer);
  if (status !== 'SERVING') throw new Unavailable(`the application has answered with ${status}`);
}
