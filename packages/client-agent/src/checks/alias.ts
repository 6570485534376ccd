import type { CheckUpdateStatus } from '@lictor/api/internal';
import { type Backoff, backoffMs, type BlockingQuery, type Clock, followQuery, messageOf, type Random, type Timer } from '@lictor/base';
import { type CheckDefinition, foldName, type HealthCheck, isSameName, type Secret, type ServerRpc } from '@lictor/protocol/internal';
import type { CheckRunner, ProbeResult, Publish } from './runner.ts';

/** The status is evaluated again after this time, in case a notification was missed. */
const REFRESH_MS = 60_000;
const MAX_STALE_MS = 15_000;
const RETRY: Backoff = { firstMs: 1_000, maxMs: 60_000 };
/** The number of failures that only get the first pause, before the pauses begin to double, as in Consul. */
const FAILURES_BEFORE_BACKOFF = 3;
/** The shortest time between two queries that bring no change. */
const IDLE_INTERVAL_MS = 1_000;
/** Limits the quoted output, which would grow without end when aliases on different nodes include each other. */
const MAX_QUOTED_LENGTH = 8192;

export interface AliasTarget {
  /** The ID of the alias itself. Undefined when the target is on another node, where the same ID names another check. */
  readonly checkId: string | undefined;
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
      output = `Aliased check ${JSON.stringify(check.Name)} failing: ${check.Output.slice(0, MAX_QUOTED_LENGTH)}`;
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
  readonly checks: ReadonlyMap<string, { readonly definition?: CheckDefinition }>;
  onHealth(listener: (serviceId: string) => void): () => void;
}

/**
 * Evaluates a local alias. Other local aliases count with the checks of their targets instead of their own status, because aliases that
 * include each other, as any two of the node do, would otherwise keep each other failing forever.
 */
function localAliasStatus(target: AliasTarget, { liveServices, liveChecks, checks }: AliasSource): ProbeResult {
  const byService = Map.groupBy(liveChecks.values(), ({ ServiceID }) => foldName(ServiceID));
  const exists = (id: string): boolean => id === '' || byService.has(foldName(id)) || includesName(liveServices.keys(), id);
  if (!exists(target.serviceId)) return aliasStatus(target, [], false);
  const reached = new Set(['', foldName(target.serviceId)]);
  const found: HealthCheck[] = [];
  for (const serviceId of reached) {
    for (const check of byService.get(serviceId) ?? []) {
      const definition = checks.get(check.CheckID)?.definition;
      const isFollowed = check.Type === 'alias' && definition?.AliasNode === '' && exists(definition.AliasService);
      if (isFollowed) reached.add(foldName(definition.AliasService));
      else found.push({ ...check, ServiceID: target.serviceId });
    }
  }
  return aliasStatus(target, found, true);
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
    const { status, output } = localAliasStatus(this.#target, this.#source);
    this.#publish(status, output);
    this.#timer = this.#clock.setTimer(REFRESH_MS, () => this.#refresh());
  }
}

export interface RemoteAliasDeps {
  readonly server: ServerRpc;
  readonly clock: Clock;
  readonly random: Random;
  readonly token: () => Secret;
}

interface RemoteStatus extends ProbeResult {
  /** The index of the target's checks, past which the next query blocks. */
  readonly index: number;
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
    const { clock, random } = this.#deps;
    const { signal } = this.#stopped;
    const query: BlockingQuery<RemoteStatus> = {
      ask: (cursor) => this.#read(Number(cursor ?? 0), signal),
      cursorOf: ({ index }) => Math.max(1, index),
      onFailure: (error, failures) => {
        if (failures > 1) this.#publish('critical', `Failure checking aliased node or service: ${messageOf(error)}`);
        return backoffMs(RETRY, failures - FAILURES_BEFORE_BACKOFF + 1, random);
      },
      idleIntervalMs: IDLE_INTERVAL_MS,
    };
    for await (const { answer } of followQuery(query, clock, signal)) this.#publish(answer.status, answer.output);
  }

  async #read(minIndex: number, signal: AbortSignal): Promise<RemoteStatus> {
    const { server, token } = this.#deps;
    const { node, serviceId } = this.#target;
    const stale = { consistency: 'stale', maxStaleMs: MAX_STALE_MS } as const;
    const query = { ...stale, maxWaitMs: REFRESH_MS, ...(minIndex > 0 && { minIndex }) };
    const { value: checks, meta } = await server.call('Health.NodeChecks', { node }, { token: token(), query, signal });
    const found = await server
      .call('Catalog.NodeServices', { node }, { token: token(), query: stale, signal })
      .then(({ value }) => value !== null && includesName(Object.keys(value.Services), serviceId))
      // A failed read does not show that the service is gone, so it must not turn the check critical.
      .catch(() => true);
    return { ...aliasStatus(this.#target, checks, found), index: meta.index };
  }
}
