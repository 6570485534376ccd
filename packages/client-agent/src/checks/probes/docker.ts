import { type ClientRequest, type IncomingMessage, type OutgoingHttpHeaders, request as requestHttp, type RequestOptions } from 'node:http';
import { type Backoff, type Clock, isObject, joinHostPort, longestBackoffMs, maybeParseJson, messageOf, sleep } from '@lictor/base';
import { requestOutside } from '@lictor/base/system';
import { formatDuration } from '@lictor/protocol/internal';
import { OutputBuffer } from '../output-buffer.ts';
import { byExitCode, type Probe } from '../runner.ts';
import { type ProbeContext, startDeadline, timeoutMs } from './context.ts';

/** The engine's address without `DOCKER_HOST`. */
const DEFAULT_HOST = process.platform === 'win32' ? 'npipe:////./pipe/docker_engine' : 'unix:///var/run/docker.sock';

interface EngineAddress {
  readonly target: { readonly socketPath: string } | { readonly host: string; readonly port: number };
  /** The prefix of every path. */
  readonly basePath: string;
}

/** One byte for the stream, three unused ones and four for the length (Docker Engine API, "Attach to a container": stream format). */
const HEADER_BYTES = 8;
const LENGTH_OFFSET = 4;

/** The longest answer of the engine that is not the check's output. */
const MAX_ANSWER_BYTES = 64 * 1024;
/** The pauses between two requests for a process's exit code. */
const EXIT_CODE_POLL: Backoff = { firstMs: 20, maxMs: 1_000 };

interface Engine {
  readonly address: EngineAddress;
  readonly container: string;
  readonly signal: AbortSignal;
  readonly clock: Clock;
}

/**
 * Runs the arguments in a container, without a shell, through the container engine's API: exit code 0 is passing, 1 warning, anything else
 * critical. At the timeout only the check ends, because the engine cannot end a process that it runs.
 *
 * @param host the engine's address in the form of `DOCKER_HOST`
 * @throws Error for an invalid address
 */
export function createDockerProbe(context: ProbeContext, host: string): Probe {
  const address = parseEngineAddress(host);
  const { ScriptArgs: args, DockerContainerID: container } = context.definition;
  const limitMs = timeoutMs(context.definition);
  return async (signal) => {
    const output = new OutputBuffer(context.outputMaxBytes);
    using deadline = startDeadline(context.clock, limitMs, signal);
    const engine = { address, container, signal: deadline.signal, clock: context.clock };
    try {
      const id = await createExec(engine, args);
      await startExec(engine, id, output);
      return byExitCode(await exitCodeOf(engine, id), output.toCapturedText());
    } catch (error) {
      const text = messageOf(error);
      return { status: 'critical', output: deadline.isOver() ? `Timed out (${formatDuration(limitMs)}) running check` : text };
    }
  };
}

async function createExec(engine: Engine, args: readonly string[]): Promise<string> {
  const body = { AttachStdin: false, AttachStdout: true, AttachStderr: true, Tty: false, Cmd: args };
  const response = await send(engine, 'create exec', 'POST', `/containers/${encodeURIComponent(engine.container)}/exec`, body);
  const text = await readShort(response);
  switch (response.statusCode) {
    case 201:
      return stringIn(text, 'Id') ?? fail(`create exec response for container ${engine.container} cannot be parsed`);
    case 404:
      return fail(`create exec failed for unknown container ${engine.container}`);
    case 409:
      return fail(`create exec failed since container ${engine.container} is paused or stopped`);
    default:
      return fail(`create exec failed for container ${engine.container} with status ${response.statusCode}: ${text}`);
  }
}

/** Starts the process and reads its output until it ends. */
async function startExec(engine: Engine, id: string, output: OutputBuffer): Promise<void> {
  const response = await send(engine, 'start exec', 'POST', `/exec/${encodeURIComponent(id)}/start`, { Detach: false, Tty: false });
  if (response.statusCode !== 200) {
    fail(`start exec failed for container ${engine.container} with status ${response.statusCode}: ${await readShort(response)}`);
  }
  const attached = new AttachedOutput((chunk) => output.write(chunk));
  for await (const chunk of response as AsyncIterable<Buffer>) attached.push(chunk);
}

/**
 * The engine may close the output before it has the exit code. Until then it reports a running process, with no exit code or with a 0 that
 * means nothing.
 */
async function exitCodeOf(engine: Engine, id: string): Promise<number> {
  for (let attempt = 1; ; attempt++) {
    const response = await send(engine, 'inspect exec', 'GET', `/exec/${encodeURIComponent(id)}/json`);
    const text = await readShort(response);
    if (response.statusCode !== 200) {
      fail(`inspect exec failed for container ${engine.container} with status ${response.statusCode}: ${text}`);
    }
    const { ExitCode: exitCode, Running: isRunning } = objectIn(text);
    if (typeof exitCode === 'number' && isRunning !== true) return exitCode;
    const mayStillRun = isRunning === true || (exitCode === null && isRunning === undefined);
    if (!mayStillRun) fail(`inspect exec response for container ${engine.container} cannot be parsed`);
    await sleep(engine.clock, longestBackoffMs(EXIT_CODE_POLL, attempt), engine.signal);
  }
}

function send(engine: Engine, what: string, method: string, path: string, body?: object): Promise<IncomingMessage> {
  const { address, container, signal } = engine;
  return new Promise((resolve, reject) => {
    const text = body === undefined ? '' : JSON.stringify(body);
    const headers = {
      ...('socketPath' in address.target && { host: 'docker' }),
      ...(text !== '' && { 'content-type': 'application/json', 'content-length': Buffer.byteLength(text) }),
    };
    const request = open(address, `${address.basePath}${path}`, { method, headers, signal });
    request.once('response', resolve);
    request.once('error', (error) => reject(new Error(`${what} failed for container ${container}: ${error.message}`, { cause: error })));
    request.end(text);
  });
}

/** Each request has its own connection, because the engine closes some of them after an answer. */
function open(
  { target }: EngineAddress,
  path: string,
  options: Pick<RequestOptions, 'method' | 'signal'> & { headers: OutgoingHttpHeaders },
): ClientRequest {
  if ('socketPath' in target) return requestHttp({ ...options, ...target, path, agent: false });
  return requestOutside(new URL(`http://${joinHostPort(target.host, target.port)}${path}`), options);
}

async function readShort(response: IncomingMessage): Promise<string> {
  const kept = new OutputBuffer(MAX_ANSWER_BYTES);
  for await (const chunk of response as AsyncIterable<Buffer>) {
    kept.write(chunk);
    if (kept.totalBytes > MAX_ANSWER_BYTES) break;
  }
  return kept.toString().trim();
}

function stringIn(json: string, name: string): string | undefined {
  const value = objectIn(json)[name];
  return typeof value === 'string' && value !== '' ? value : undefined;
}

/** Parses an object; an empty one for other values. */
function objectIn(json: string): Readonly<Record<string, unknown>> {
  const value = maybeParseJson(json);
  return isObject(value) ? value : {};
}

function fail(message: string): never {
  throw new Error(message);
}

/** Decodes the frames of an attached connection, in which a process without a terminal writes its standard output and error. */
export class AttachedOutput {
  readonly #write: (chunk: Uint8Array) => void;
  #header = Buffer.alloc(0);
  /** The remaining bytes of the current frame. */
  #restBytes = 0;

  constructor(write: (chunk: Uint8Array) => void) {
    this.#write = write;
  }

  push(chunk: Buffer): void {
    let rest = chunk;
    while (rest.length > 0) {
      if (this.#restBytes > 0) {
        const content = rest.subarray(0, this.#restBytes);
        this.#write(content);
        this.#restBytes -= content.length;
        rest = rest.subarray(content.length);
        continue;
      }
      const taken = rest.subarray(0, HEADER_BYTES - this.#header.length);
      this.#header = Buffer.concat([this.#header, taken]);
      rest = rest.subarray(taken.length);
      if (this.#header.length < HEADER_BYTES) return;
      this.#restBytes = this.#header.readUInt32BE(LENGTH_OFFSET);
      this.#header = Buffer.alloc(0);
    }
  }
}

/**
 * Parses a value of `DOCKER_HOST`: `unix://PATH`, `npipe://PATH` or `tcp://HOST:PORT[/PATH]`, or empty for the default.
 * @throws Error for anything else
 */
export function parseEngineAddress(text: string): EngineAddress {
  const host = text === '' ? DEFAULT_HOST : text;
  const [, scheme, rest = ''] = /^([a-z]+):\/\/(.+)$/.exec(host) ?? [];
  if (scheme === 'unix' || scheme === 'npipe') return { target: { socketPath: rest }, basePath: '' };
  if (scheme !== 'tcp' || !URL.canParse(`http://${rest}`)) throw new Error(`unable to parse docker host \`${host}\``);
  const { hostname, port, pathname } = new URL(`http://${rest}`);
  const target = { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port === '' ? 80 : port) };
  return { target, basePath: pathname.replace(/\/$/, '') };
}
