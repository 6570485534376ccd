import {
  type CallOptions,
  LictorError,
  type ReadReply,
  type RpcMethod,
  type RpcReply,
  type RpcRequest,
  type ServerRpc,
} from '@lictor/protocol/internal';
import type { ServerProcess } from '../cluster/process.ts';
import type { Scheduler } from '../time/scheduler.ts';

/** The outcome of a call. `refused`: it certainly had no effect. `unknown`: the server died, or reported that the outcome is unknown. */
export type CallOutcome<Reply> =
  | { readonly kind: 'ok'; readonly reply: Reply }
  | { readonly kind: 'refused'; readonly code: string }
  | { readonly kind: 'unknown' };

export interface PendingCall {
  readonly process: ServerProcess;
  readonly method: string;
  readonly sinceMs: number;
  /** The virtual time by which the call must be answered. */
  readonly dueMs: number;
}

/** The error codes after which the call may still have had an effect. */
const OPEN_CODES: ReadonlySet<string> = new Set(['outcome-unknown', 'internal', 'deadline-exceeded', 'cancelled']);

/** Calls servers as their agents do, and tracks unanswered calls. */
export class Caller {
  readonly #scheduler: Scheduler;
  readonly #onLate: (pending: PendingCall, tookMs: number) => void;
  readonly #caughtUp: () => Promise<void> | undefined;
  readonly #cache = new ReadCache();
  readonly pending = new Set<PendingCall>();

  /**
   * @param onLate is called for answers that arrive too late
   * @param caughtUp tells when the reference knows the state that an answer shows (`Reference.caughtUp`)
   */
  constructor(scheduler: Scheduler, onLate: (pending: PendingCall, tookMs: number) => void, caughtUp: () => Promise<void> | undefined) {
    this.#scheduler = scheduler;
    this.#onLate = onLate;
    this.#caughtUp = caughtUp;
  }

  /**
   * Calls a server. `before` runs at the server when the call starts. `after` runs there when it is answered, before any other client acts.
   * @returns a promise that resolves when the answer has reached the client
   */
  call<M extends RpcMethod>(
    process: ServerProcess,
    method: M,
    request: RpcRequest<M>,
    options: CallOptions,
    { before = () => undefined, after = () => undefined, withinMs }: CallHooks<RpcReply<M>>,
  ): Promise<CallOutcome<RpcReply<M>>> {
    const scheduler = this.#scheduler;
    return new Promise((resolve) => {
      const pending: PendingCall = { process, method, sinceMs: scheduler.nowMs, dueMs: scheduler.nowMs + withinMs };
      const settle = (answer: CallOutcome<RpcReply<M>>): void => {
        if (!this.pending.delete(pending)) return;
        process.host.onGone.delete(gone);
        if (scheduler.nowMs > pending.dueMs && !process.isDead) this.#onLate(pending, scheduler.nowMs - pending.sinceMs);
        after(answer);
        scheduler.note('answer', process.machine.name, method, answer.kind, answer.kind === 'refused' ? answer.code : '');
        scheduler.at(0, undefined, () => resolve(answer));
      };
      const gone = (): void => settle({ kind: 'unknown' });
      this.pending.add(pending);
      process.host.onGone.add(gone);
      if (process.isDead) return gone();
      scheduler.at(0, process, () => {
        before();
        this.#cache.call(process.server.port, method, request, options).then(
          (reply) => {
            const answer = { kind: 'ok', reply } as const;
            const catchingUp = this.#caughtUp();
            if (catchingUp === undefined) settle(answer);
            else void catchingUp.then(() => settle(answer));
          },
          (thrown: unknown) => settle(refusal(thrown)),
        );
      });
    });
  }
}

export interface CallHooks<Reply> {
  readonly before?: () => void;
  readonly after?: (answer: CallOutcome<Reply>) => void;
  /** The maximum duration of the call while there are no faults. */
  readonly withinMs: number;
}

function refusal(thrown: unknown): CallOutcome<never> {
  const code = thrown instanceof LictorError ? thrown.code : `not a LictorError: ${String(thrown)}`;
  return OPEN_CODES.has(code) ? { kind: 'unknown' } : { kind: 'refused', code };
}

/**
 * Answers reads from earlier replies for as long as their validity holds, as the HTTP API and DNS of a server do. It caches every reply that
 * it may, so that a mistake in a validity shows as soon as possible.
 */
class ReadCache {
  readonly #replies = new WeakMap<ServerRpc, Map<string, ReadReply<unknown>>>();

  async call<M extends RpcMethod>(server: ServerRpc, method: M, request: RpcRequest<M>, options: CallOptions): Promise<RpcReply<M>> {
    const replies = this.#replies.get(server) ?? new Map<string, ReadReply<unknown>>();
    this.#replies.set(server, replies);
    const key = JSON.stringify([method, request, options.token?.reveal(), options.query?.consistency, options.query?.maxStaleMs]);
    const isCacheable = (options.query?.minIndex ?? 0) === 0 && options.query?.appliedIndex === undefined;
    const cached = isCacheable ? replies.get(key) : undefined;
    if (cached?.validity && (cached.validity.holds() || (cached.validity.needsConfirmation && (await cached.validity.confirm?.())))) {
      return { value: cached.value, meta: { ...cached.meta, lastContactMs: cached.validity.lastContactMs() } } as RpcReply<M>;
    }
    const reply = await server.call(method, request, { ...options, wantsValidity: isCacheable });
    if ('validity' in reply) replies.set(key, reply);
    return reply;
  }
}
