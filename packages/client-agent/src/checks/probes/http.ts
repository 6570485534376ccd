import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { hideUrlPassword } from '@lictor/base';
import { lookupWith, malformedAnswerText, refusedAnswerBytes, requestOutside, webProxyFor } from '@lictor/base/system';
import { OutputBuffer } from '../output-buffer.ts';
import type { Probe } from '../runner.ts';
import { type Deadline, type ProbeContext, probeTlsOptions, startDeadline, timeoutMs } from './context.ts';
import { dialErrorText, isSystemError } from './go-errors.ts';
import { explainLinkLocal, resolverOf } from './lookup.ts';

const USER_AGENT = 'Consul Health Check';
const ACCEPT = 'text/plain, text/*, */*';
/** The limit of Go's HTTP client. */
const MAX_REDIRECTS = 10;
/** The most that is read of a body. Only its last `outputMaxBytes` are kept. */
const MAX_BODY_BYTES = 1024 * 1024;
const REDIRECTS = new Set([301, 302, 303, 307, 308]);
/** The limit of Go's HTTP client for the headers of an answer. */
const MAX_HEADER_BYTES = 10 * 1024 * 1024;

interface Hop {
  readonly method: string;
  readonly url: URL;
  readonly body: string;
  readonly headers: Readonly<Record<string, readonly string[]>>;
}

/**
 * Status 2xx is passing, 429 warning, anything else critical. Redirects are followed as in Consul unless the check disables them. The
 * check's own headers may be credentials, so they are not sent to another origin (CVE-2022-31151).
 */
export function createHttpProbe(context: ProbeContext): Probe {
  const { definition } = context;
  const method = definition.Method === '' ? 'GET' : definition.Method;
  const shown = hideUrlPassword(definition.HTTP);
  return async (signal) => {
    using deadline = startDeadline(context.clock, timeoutMs(definition), signal);
    try {
      const first: Hop = { method, url: new URL(definition.HTTP), body: definition.Body, headers: definition.Header };
      const response = await follow(context, first, deadline);
      const body = await readBody(response, context.outputMaxBytes);
      const code = response.statusCode ?? 0;
      const output = `HTTP ${method} ${shown}: ${statusLine(response)} Output: ${body}`;
      if (code >= 200 && code <= 299) return { status: 'passing', output };
      return { status: code === 429 ? 'warning' : 'critical', output };
    } catch (error) {
      return { status: 'critical', output: errorText(shown, method, deadline, error) };
    }
  };
}

async function follow(context: ProbeContext, first: Hop, deadline: Deadline): Promise<HttpAnswer> {
  let hop = first;
  for (let redirects = 0; ; redirects++) {
    const response = await send(context, hop, deadline.signal);
    // A redirect status without a Location header is treated as the final response.
    const location = utf8(response.headers.location ?? '');
    if (context.definition.DisableRedirects || location === '' || !REDIRECTS.has(response.statusCode ?? 0)) return response;
    response.destroy();
    if (redirects >= MAX_REDIRECTS) throw new Error(`stopped after ${MAX_REDIRECTS} redirects`);
    if (!URL.canParse(location, hop.url.href)) throw new Error(`failed to parse Location header ${JSON.stringify(location)}`);
    hop = redirected(hop, new URL(location, hop.url), response.statusCode ?? 0);
  }
}

function redirected(hop: Hop, url: URL, statusCode: number): Hop {
  const keepsMethod = statusCode === 307 || statusCode === 308 || hop.method === 'GET' || hop.method === 'HEAD';
  return {
    method: keepsMethod ? hop.method : 'GET',
    url,
    body: keepsMethod ? hop.body : '',
    headers: url.origin === hop.url.origin ? hop.headers : {},
  };
}

async function send(context: ProbeContext, hop: Hop, signal: AbortSignal): Promise<HttpAnswer> {
  const scheme = hop.url.protocol.slice(0, -1);
  if (scheme !== 'http' && scheme !== 'https') throw new Error(`unsupported protocol scheme "${scheme}"`);
  const host = hop.url.hostname.replace(/^\[|\]$/g, '');
  const refusal = context.refuseLinkLocal ? explainLinkLocal(host) : undefined;
  if (refusal !== undefined) throw new Error(refusal);
  if (context.refuseLinkLocal && webProxyFor(hop.url) !== undefined) await refuseForProxy(context, host);
  const isTls = hop.url.protocol === 'https:';
  const options = {
    method: hop.method,
    headers: headersOf(hop),
    signal,
    maxHeaderSize: MAX_HEADER_BYTES,
    // Some small servers end lines with LF alone, fold headers, or send a length beside chunks, and Go accepts that. The leniency is
    // dangerous when several messages share a connection (request smuggling). Each check has a connection of its own, and its answer only
    // sets the check's status.
    insecureHTTPParser: true,
    lookup: lookupWith(resolverOf(context)),
    ...(isTls && (await probeTlsOptions(context, host))),
  };
  return new Promise((resolve, reject) => {
    const request = requestOutside(hop.url, options);
    request.once('response', resolve);
    // Status 101 is an answer too; its upgraded connection is not used.
    request.once('upgrade', (message, socket) => {
      socket.destroy();
      message.push(null);
      resolve(message);
    });
    request.on('error', (error) => {
      const answer = readRefusedAnswer(error);
      if (answer === undefined) reject(error);
      else resolve(answer);
    });
    request.end(hop.body);
  });
}

/**
 * Refuses a host name that resolves only to link-local addresses, before a web proxy is asked to connect to it. This is best effort: names
 * that only the proxy can resolve are allowed, and the proxy resolves all names again.
 * @throws Error
 */
async function refuseForProxy(context: ProbeContext, host: string): Promise<void> {
  await resolverOf(context)(host).catch((error: unknown) => {
    if (!isSystemError(error)) throw error;
  });
}

/** The status line as sent, with or without a reason. */
function statusLine({ statusCode = 0, statusMessage = '' }: HttpAnswer): string {
  return `${String(statusCode).padStart(3, '0')} ${utf8(statusMessage)}`.trim();
}

/** Decodes UTF-8 in headers, which Node reads as Latin-1. */
function utf8(text: string): string {
  return Buffer.from(text, 'latin1').toString('utf8');
}

function headersOf(hop: Hop): Record<string, string | string[]> {
  const headers: Record<string, string | string[]> = { 'user-agent': USER_AGENT, accept: ACCEPT };
  for (const [name, values] of Object.entries(hop.headers)) {
    const [first, ...more] = values;
    if (first !== undefined) headers[name.toLowerCase()] = more.length === 0 ? first : [...values];
  }
  if (hop.body !== '') headers['content-length'] = String(Buffer.byteLength(hop.body));
  return headers;
}

function readBody(response: HttpAnswer, outputMaxBytes: number): Promise<string> {
  const output = new OutputBuffer(outputMaxBytes);
  return new Promise((resolve) => {
    const finish = (): void => {
      response.destroy();
      resolve(output.toString());
    };
    response.on('data', (chunk: Buffer) => {
      output.write(chunk);
      if (output.totalBytes > MAX_BODY_BYTES) finish();
    });
    // An answer whose body breaks off still has a status; Consul only logs a warning.
    response.once('error', finish);
    response.once('end', finish);
  });
}

function errorText(target: string, method: string, deadline: Deadline, error: unknown): string {
  const verb = method.charAt(0).toUpperCase() + method.slice(1).toLowerCase();
  if (!URL.canParse(target)) return `parse ${JSON.stringify(target)}: invalid URL`;
  if (deadline.isOver()) {
    return `${verb} ${JSON.stringify(target)}: context deadline exceeded (Client.Timeout exceeded while awaiting headers)`;
  }
  const url = new URL(target);
  const cause = malformedAnswerText(error) ?? `${proxyPrefix(url, error)}${dialErrorText('tcp', url.host, error)}`;
  return `${verb} ${JSON.stringify(target)}: ${cause}`;
}

/** The prefix with which Go marks a failed connection to the machine's web proxy. */
function proxyPrefix(url: URL, error: unknown): string {
  try {
    return isSystemError(error) && webProxyFor(url) !== undefined ? 'proxyconnect tcp: ' : '';
  } catch {
    return '';
  }
}

/** The part of an HTTP answer that a check reads. */
type HttpAnswer = Readable & Pick<IncomingMessage, 'statusCode' | 'statusMessage' | 'headers'>;

const STATUS_LINE = /^HTTP\/\d\.\d +(\d{3})(?: (.*))?$/;

/**
 * Reads an answer that Node's parser refuses and Go's client accepts: with spaces or signs in a header's name, with two equal lengths or an
 * empty one. The body is the part that arrived with the headers, which is enough for a check's output. Undefined when it is no HTTP answer.
 */
function readRefusedAnswer(error: unknown): HttpAnswer | undefined {
  const text = refusedAnswerBytes(error)?.toString('latin1') ?? '';
  const end = /\r?\n\r?\n/.exec(text);
  if (end === null) return undefined;
  const [first = '', ...lines] = text.slice(0, end.index).split(/\r?\n/);
  const status = STATUS_LINE.exec(first);
  if (status === null || lines.some((line) => !line.includes(':') && !/^[ \t]/.test(line))) return undefined;
  const valuesOf = (name: string): string[] => {
    const values = lines.filter((line) => line.slice(0, line.indexOf(':')).trim().toLowerCase() === name);
    return values.map((line) => line.slice(line.indexOf(':') + 1).trim());
  };
  const [length = '', ...others] = valuesOf('content-length');
  if (!/^\d*$/.test(length) || others.some((other) => other !== length)) return undefined;
  const body = text.slice(end.index + end[0].length);
  const [location] = valuesOf('location');
  return Object.assign(Readable.from([Buffer.from(length === '' ? body : body.slice(0, Number(length)), 'latin1')]), {
    statusCode: Number(status[1]),
    statusMessage: status[2] ?? '',
    headers: location === undefined ? {} : { location },
  });
}
