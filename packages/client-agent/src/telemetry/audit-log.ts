import type { ApiAudit, AuditedCall, AuditedResult, AuditEntry, TokenPermissions } from '@lictor/api/internal';
import { type Clock, type Logger, messageOf, type Metrics, type Random, randomUuid } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import { LictorError, type Secret } from '@lictor/protocol/internal';
import type { LogWriter } from '@lictor/telemetry';
import type { LossListener } from './line-queue.ts';
import { RotatingLogFile } from './log-file.ts';
import { createStreamWriter } from './log-output.ts';

export interface ApiAuditDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Undefined while ACLs are disabled. */
  readonly permissions: Pick<TokenPermissions, 'peek' | 'resolve'> | undefined;
}

type AuditSink = NonNullable<RuntimeConfig['auditSinks']>[number];
type AuditWriter = LogWriter & { close?(): Promise<void> };
type Identity = { readonly accessor_id: string } | { readonly error: string } | undefined;

/** A caller chooses these texts, so each is cut, and one call cannot fill the queue of a sink. */
const MAX_TEXT_LENGTH = 2048;
/** Calls whose tokens the servers have yet to resolve. More are recorded without their caller. */
const MAX_UNIDENTIFIED_CALLS = 4096;
const STANDARD_STREAMS: Readonly<Record<string, 1 | 2>> = { '/dev/stdout': 1, '/dev/stderr': 2 };

/** Writes two lines of JSON for each call of the API, at its start and at its end, in the format of Consul Enterprise. */
export class ApiAuditLog implements ApiAudit {
  readonly #deps: ApiAuditDeps;
  readonly #node: string;
  readonly #writers: readonly AuditWriter[];
  /** The functions that record a call whose token is being resolved. */
  readonly #unidentified = new Set<(identity: Identity) => void>();

  constructor({ auditSinks = [], nodeName }: Pick<RuntimeConfig, 'auditSinks' | 'nodeName'>, deps: ApiAuditDeps) {
    this.#deps = deps;
    this.#node = nodeName;
    this.#writers = auditSinks.map((sink) => this.#open(sink));
  }

  begin(call: AuditedCall): AuditEntry {
    const { clock, random } = this.#deps;
    const id = randomUuid(random);
    const type = call.protocol === 'http' ? 'HTTPEvent' : 'GRPCEvent';
    const request = {
      operation: call.operation,
      endpoint: cut(call.endpoint),
      remote_addr: call.remoteAddress,
      user_agent: cut(call.userAgent),
      host: cut(call.host),
    };
    // The records wait in their order until the caller is known.
    const waiting: ((auth: Identity) => void)[] = [];
    let known: { readonly auth: Identity } | undefined;
    const record = (fields: object, atMs: number): void => {
      const write = (auth: Identity): void => this.#record({ id, type, auth, request, ...fields }, atMs);
      if (known === undefined) waiting.push(write);
      else write(known.auth);
    };
    record({ stage: 'OperationStart' }, clock.now());
    const identified = new Promise<void>((resolve) =>
      this.#identify(call.token, (auth) => {
        known = { auth };
        for (const write of waiting) write(auth);
        resolve();
      }),
    );
    return { identified, complete: (result) => record({ response: describeResult(result), stage: 'OperationComplete' }, clock.now()) };
  }

  /** Records the calls that still wait for the servers, and writes all that is queued. */
  async close(): Promise<void> {
    for (const settle of this.#unidentified) settle({ error: 'the agent has stopped' });
    await Promise.all(this.#writers.map(async (writer) => (writer.close === undefined ? writer.flush() : writer.close())));
  }

  /** Calls `done` once, and synchronously when the token is cached. */
  #identify(token: Secret, done: (identity: Identity) => void): void {
    const { permissions } = this.#deps;
    if (permissions === undefined) return done(undefined);
    const cached = peekIdentity(permissions, token);
    if (cached !== undefined) return done(cached);
    if (this.#unidentified.size >= MAX_UNIDENTIFIED_CALLS) return done({ error: 'too many tokens are being resolved' });
    const settle = (identity: Identity): void => {
      if (this.#unidentified.delete(settle)) done(identity);
    };
    this.#unidentified.add(settle);
    permissions.resolve(token).then(
      ({ accessorId }) => settle({ accessor_id: accessorId }),
      (error: unknown) => settle({ error: messageOf(error) }),
    );
  }

  #record(payload: object, atMs: number, writers = this.#writers): void {
    const timestamp = new Date(atMs).toISOString();
    const record = { created_at: timestamp, event_type: 'audit', payload: { version: '1', timestamp, node: this.#node, ...payload } };
    const line = `${JSON.stringify(record)}\n`;
    for (const writer of writers) writer.write(line);
  }

  #open({ name, ...file }: AuditSink): AuditWriter {
    const { clock, logger, metrics } = this.#deps;
    const listener: LossListener = {
      onFailed: (error) => {
        metrics.incrCounter('audit.failures');
        logger.error('the audit log cannot be written; records are lost until it works again', { sink: name, error: messageOf(error) });
      },
      onRecovered: (lines) => {
        metrics.incrCounter('audit.lost', lines);
        logger.error('records of the audit log were lost', { sink: name, records: lines });
        // A reader of the log alone must see that it has a gap.
        this.#record({ type: 'RecordsLost', count: lines }, clock.now(), [writer]);
      },
    };
    const onRotationFailed = (error: unknown): void =>
      logger.warn('the audit log cannot be rotated and continues to grow', { sink: name, error: messageOf(error) });
    const stream = STANDARD_STREAMS[file.path];
    const writer =
      stream === undefined ? new RotatingLogFile({ ...file, clock, listener, onRotationFailed }) : createStreamWriter(stream, listener);
    return writer;
  }
}

function peekIdentity(permissions: Pick<TokenPermissions, 'peek'>, token: Secret): Identity {
  try {
    const authorizer = permissions.peek(token);
    return authorizer && { accessor_id: authorizer.accessorId };
  } catch (error) {
    return { error: messageOf(error) };
  }
}

/** Only a denial keeps its message, which names the missing permission. Other messages can quote the body, and so a secret. */
function describeResult({ status, error, appliedIndex = 0 }: AuditedResult): object {
  const failure = error === undefined ? undefined : LictorError.from(error);
  return {
    status,
    ...(failure !== undefined && { error: failure.code === 'permission-denied' ? cut(failure.message) : failure.code }),
    ...(appliedIndex > 0 && { applied_index: appliedIndex }),
  };
}

function cut(text: string): string {
  return text.length <= MAX_TEXT_LENGTH ? text : `${text.slice(0, MAX_TEXT_LENGTH)}...`;
}
