import { type Clock, doneWithin, type Logger, messageOf } from '@lictor/base';
import {
  type Consistency,
  decode,
  EXEC_KEYS,
  type ExecEvent,
  execEvent,
  execFolder,
  type ExecJob,
  execJob,
  type FiredEvent,
  LictorError,
  type schema,
  type Secret,
  type ServerRpc,
} from '@lictor/protocol/internal';
import type { JobProgram, StartProgram } from './program.ts';

/** Consul's size of a piece, and the time for which a smaller one waits for more. */
export const PIECE_BYTES = 4096;
const FLUSH_MS = 500;
const NOTHING = Buffer.alloc(0);

export interface RemoteExecDeps {
  /** False with `disable_remote_exec`. */
  readonly isEnabled: boolean;
  readonly nodeName: string;
  readonly server: ServerRpc;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The agent's own token, which reads the job and writes its results. */
  readonly token: () => Secret;
  readonly startProgram: StartProgram;
}

/** Writes a key of the job's folder. @throws LictorError, also when the caller's session has ended */
type WriteKey = (name: string, value: Uint8Array | string) => Promise<void>;

export const MAX_JOBS = 16;
/** All output is in the memory of every server until the caller's session ends. */
const MAX_OUTPUT_MIB = 16;
const TRUNCATED = `\n(The output is longer than ${MAX_OUTPUT_MIB} MiB, and the rest is dropped.)\n`;
/** Each heartbeat is a write, so a caller cannot ask for more of them. */
const MIN_HEARTBEAT_MS = 100;
/** An agent notices only by a failed write that the caller is gone. */
const MAX_HEARTBEAT_MS = 60_000;
const REMEMBERED_EVENTS = 256;
/** Consul's exit code for a program that did not start. */
const NOT_STARTED = 255;

/** Runs the jobs of `exec` on this node, and reports their output through the KV store. */
export class RemoteExec {
  readonly #deps: RemoteExecDeps;
  readonly #stopped = new AbortController();
  readonly #programs = new Set<JobProgram>();
  /** The IDs of the latest events. A retried RPC fires the same event twice, and its job must run once. */
  #seen: readonly string[] = [];
  #jobs = 0;

  constructor(deps: RemoteExecDeps) {
    this.#deps = deps;
  }

  /** Handles an event `_rexec` whose filters match this node. Resolves when its job has ended, and never rejects. */
  async handle({ ID, Payload }: Pick<FiredEvent, 'ID' | 'Payload'>): Promise<void> {
    const { isEnabled, logger } = this.#deps;
    if (this.#seen.includes(ID)) return;
    this.#seen = [...this.#seen.slice(1 - REMEMBERED_EVENTS), ID];
    if (!isEnabled) return logger.info('ignoring remote exec event, disabled.', { event_id: ID });
    try {
      await this.#serve(decodeJson(execEvent, Payload, 'event'));
    } catch (thrown) {
      if (!this.#stopped.signal.aborted) logger.error('remote exec failed', { event_id: ID, error: LictorError.from(thrown) });
    }
  }

  /** Stops reporting. The programs go on, because one of them may be what restarts this agent. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    await Promise.all(Array.from(this.#programs, (program) => program.release()));
  }

  async #serve(event: ExecEvent): Promise<void> {
    const { logger, nodeName } = this.#deps;
    const key = execFolder(event) + EXEC_KEYS.job;
    // All agents read the job at once, so the leader is asked only when a follower does not have it yet.
    const stored = (await this.#read(key, 'stale')) ?? (await this.#read(key, 'default'));
    if (stored === undefined) return logger.debug('remote exec aborted, job spec missing', { key });
    const job = decodeJson(execJob, stored, 'job');
    const write: WriteKey = (name, value) => this.#write(event, name, Buffer.from(value));
    await write(EXEC_KEYS.ack(nodeName), '');
    this.#jobs++;
    const exitCode = await this.#run(job, write).finally(() => this.#jobs--);
    await write(EXEC_KEYS.exit(nodeName), String(exitCode));
  }

  /** @returns the exit code */
  async #run(job: ExecJob, write: WriteKey): Promise<number> {
    const { clock, logger, nodeName } = this.#deps;
    const program = await this.#start(job).catch(messageOf);
    if (typeof program === 'string') {
      logger.warn('failed to start remote exec', { error: program });
      await write(EXEC_KEYS.output(nodeName, 0), `The program was not started: ${program}`);
      return NOT_STARTED;
    }
    this.#programs.add(program);
    try {
      const heartbeatMs = Math.min(Math.max(job.Wait / 1e6, MIN_HEARTBEAT_MS), MAX_HEARTBEAT_MS);
      const output = truncateOutput(program.output, MAX_OUTPUT_MIB * 2 ** 20, TRUNCATED);
      let position = 0;
      this.#stopped.signal.throwIfAborted();
      for await (const piece of batchOutput(output, heartbeatMs, clock)) await write(EXEC_KEYS.output(nodeName, position++), piece);
      this.#stopped.signal.throwIfAborted();
      return await program.exitCode;
    } finally {
      this.#programs.delete(program);
      await program.release();
    }
  }

  async #start(job: ExecJob): Promise<JobProgram> {
    if (this.#jobs > MAX_JOBS) throw new Error(`this agent already runs ${MAX_JOBS} jobs`);
    const command = job.Args.length > 0 ? job.Args.join(' ') : job.Command;
    this.#deps.logger.info('remote exec script', { script: job.Script === '' ? command : '(from standard input)' });
    return this.#deps.startProgram(job);
  }

  async #read(key: string, consistency: Consistency): Promise<Uint8Array | undefined> {
    const { server, token } = this.#deps;
    const { value } = await server.call('KVS.Get', { key }, { token: token(), query: { consistency }, signal: this.#stopped.signal });
    return value?.Value;
  }

  async #write(event: ExecEvent, name: string, Value: Uint8Array): Promise<void> {
    const { server, token } = this.#deps;
    const { signal } = this.#stopped;
    signal.throwIfAborted();
    const entry = { Key: execFolder(event) + name, Value, Flags: 0, Session: event.Session, ModifyIndex: 0 };
    const { value: isWritten } = await server.call('KVS.Apply', { operation: 'lock', entry }, { token: token(), signal });
    if (!isWritten) throw new LictorError('rejected', `another session holds the key ${entry.Key}`);
  }
}

/** The error does not quote the text, because an event can name any key that the agent may read. */
function decodeJson<T>(as: schema.Schema<T>, bytes: Uint8Array | null, subject: string): T {
  try {
    return decode(as, JSON.parse(Buffer.from(bytes ?? []).toString('utf8')));
  } catch {
    throw new LictorError('invalid-argument', `the ${subject} is not JSON in the form that exec writes`);
  }
}

/** Passes on the first `maxBytes` and then the note. The rest is read and dropped, so that the program is not held up. */
export async function* truncateOutput(output: AsyncIterable<Buffer>, maxBytes: number, note: string): AsyncGenerator<Buffer> {
  let room = maxBytes;
  for await (const data of output) {
    if (room >= 0) yield data.length <= room ? data : Buffer.concat([data.subarray(0, room), Buffer.from(note)]);
    room -= data.length;
  }
}

/** Cuts a program's output into pieces for the KV store. After `heartbeatMs` without output it yields an empty one. */
export async function* batchOutput(output: AsyncIterable<Buffer>, heartbeatMs: number, clock: Clock): AsyncGenerator<Buffer> {
  const reader = output[Symbol.asyncIterator]();
  let next = reader.next();
  let pending: Buffer = NOTHING;
  let dueMs = clock.monotonic() + heartbeatMs;
  for (;;) {
    if (pending.length < PIECE_BYTES && (await doneWithin(clock, Math.max(0, dueMs - clock.monotonic()), next))) {
      const read = await next;
      if (read.done === true) break;
      pending = Buffer.concat([pending, read.value]);
      dueMs = Math.min(dueMs, clock.monotonic() + FLUSH_MS);
      next = reader.next();
      continue;
    }
    yield pending.subarray(0, PIECE_BYTES);
    pending = pending.subarray(PIECE_BYTES);
    dueMs = clock.monotonic() + (pending.length === 0 ? heartbeatMs : Math.min(heartbeatMs, FLUSH_MS));
  }
  if (pending.length > 0) yield pending;
}
