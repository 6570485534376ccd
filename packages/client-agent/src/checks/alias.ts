import type { CheckUpdateStatus } from '@lictor/api';
import { messageOf } from '@lictor/base';
import { type Clock, type HealthCheck, type Logger, type Random, type Secret, type ServerRpc, sleep, type Timer } from '@lictor/protocol';
import { isSameName } from '@lictor/protocol/internal';
import type { CheckRunner, ProbeResult, Publish } from './runner.ts';

/** The status is evaluated again after this time, in case a notification was missed. */
const REFRESH_MS = 60_000;
const MAX_STALE_MS = 15_000;
const MAX_BACKOFF_MS = 60_000;
/** The number of failures after which the pauses begin to double. */
const FAILURES_BEFORE_BACKOFF = 3;

export interface AliasTarget {
  readonly checkId: string;
  /** The node's name; empty for this agent's own node. */
  readonly node: string;
  readonly serviceId: string;
}

/** The worst status among the checks of the target and its node, with Consul's text. */
export function aliasStatus(target: AliasTarget, checks: Iterable<HealthCheck>, serviceExists: boolean): ProbeResult {
  let status: CheckUpdateStatus = 'passing';
  let output = 'No checks found.';
  let isKnown = serviceExists;
  for (const check of checks) {
    if (target.node !== '' && !isSameName(check.Node, target.node)) continue;
    const isOfService = isSameName(check.ServiceID, target.serviceId);
    if (check.ServiceID !== '' && !isOfService) continue;
    // An alias without a service of its own belongs to the node. It must not evaluate itself.
    if (check.CheckID === target.checkId) continue;
    isKnown ||= isOfService;
    if (check.Status === 'critical' || check.Status === 'warning') {
      status = check.Status;
      output = `Aliased check ${JSON.stringify(check.Name)} failing: ${check.Output}`;
      if (status === 'critical') break;
    } else if (status === 'passing') output = 'All checks passing.';
  }
  if (isKnown || target.serviceId === '') return { status, output };
  return { status: 'critical', output: `Service ${target.serviceId} could not be found on node ${target.node}` };
}

/** Compares without regard to case, as the catalog does with service IDs. */
function includesName(names: Iterable<string>, wanted: string): boolean {
  for (const name of names) if (isSameName(name, wanted)) return true;
  return false;
}

/** The local services and checks that an alias evaluates. */
export interface AliasSource {
  readonly liveServices: ReadonlyMap<string, unknown>;
  readonly liveChecks: ReadonlyMap<string, HealthCheck>;
  onHealth(listener: (serviceId: string) => void): () => void;
}

/** An alias for a service of this agent. */
export class LocalAliasCheck implements CheckRunner {
  readonly #target: AliasTarget;
  readonly #source: AliasSource;
  readonly #clock: Clock;
  readonly #publish: Publish;
  #unsubscribe: (() => void) | undefined;
  #timer: Timer | undefined;
  #isDue = false;

  constructor(target: AliasTarget, source: AliasSource, clock: Clock, publish: Publish) {
    this.#target = target;
    this.#source = source;
    this.#clock = clock;
    this.#publish = publish;
  }

  start(): void {
    this.#unsubscribe = this.#source.onHealth((serviceId) => {
      if (serviceId === '' || isSameName(serviceId, this.#target.serviceId)) this.#scheduleRefresh();
    });
    this.#refresh();
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    this.#timer?.cancel();
  }

  /** Evaluates once for several changes in one turn of the event loop. */
  #scheduleRefresh(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    queueMicrotask(() => {
      this.#isDue = false;
      if (this.#unsubscribe !== undefined) this.#refresh();
    });
  }

  #refresh(): void {
    this.#timer?.cancel();
    const exists = includesName(this.#source.liveServices.keys(), this.#target.serviceId);
    const { status, output } = aliasStatus(this.#target, this.#source.liveChecks.values(), exists);
    this.#publish(status, output);
    this.#timer = this.#clock.setTimer(REFRESH_MS, () => this.#refresh());
  }
}

export interface RemoteAliasDeps {
  readonly server: ServerRpc;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly token: () => Secret;
}

/** An alias for another node or a service on it, which it reads by blocking queries. */
export class RemoteAliasCheck implements CheckRunner {
  readonly #target: AliasTarget;
  readonly #deps: RemoteAliasDeps;
  readonly #publish: Publish;
  readonly #stopped = new AbortController();

  constructor(target: AliasTarget, deps: RemoteAliasDeps, publish: Publish) {
    this.#target = target;
    this.#deps = deps;
    this.#publish = publish;
  }

  start(): void {
    void this.#follow().catch(() => undefined);
  }

  stop(): void {
    this.#stopped.abort(new Error('check stopped'));
  }

  async #follow(): Promise<void> {
    const { signal } = this.#stopped;
    let index = 0;
    let failures = 0;
    while (!signal.aborted) {
      try {
        index = await this.#readChecks(index, signal);
        failures = 0;
      } catch (error) {
        if (signal.aborted) return;
        failures += 1;
        if (failures > 1) {
          this.#publish('critical', `Failure checking aliased node or service: ${messageOf(error)}`);
        }
        const backoffMs = Math.min(MAX_BACKOFF_MS, 1000 * 2 ** Math.max(0, failures - FAILURES_BEFORE_BACKOFF));
        await sleep(this.#deps.clock, backoffMs, signal);
      }
    }
  }

  async #readChecks(index: number, signal: AbortSignal): Promise<number> {
    const { server, token } = this.#deps;
    const { node, serviceId } = this.#target;
    const stale = { consistency: 'stale', maxStaleMs: MAX_STALE_MS } as const;
    const query = { ...stale, maxWaitMs: REFRESH_MS, ...(index > 0 && { minIndex: index }) };
    const { value: checks, meta } = await server.call('Health.NodeChecks', { node }, { token: token(), query, signal });
    const found = await server
      .call('Catalog.NodeServices', { node }, { token: token(), query: stale, signal })
      .then(({ value }) => value !== null && includesName(Object.keys(value.Services), serviceId))
      // Not knowing is no reason to call it gone.
      .catch(() => true);
    if (!signal.aborted) {
      const { status, output } = aliasStatus(this.#target, checks, found);
      this.#publish(status, output);
    }
    return Math.max(1, meta.index);
  }
}
