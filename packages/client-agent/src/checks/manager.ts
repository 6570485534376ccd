import type { CheckUpdateStatus, LocalChecks, RegisterOptions } from '@lictor/api/internal';
import { doneWithin } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import { isValidCheckStatus, validateCheck } from '@lictor/mesh/internal';
import {
  type CheckDefinition,
  formatDuration,
  type HealthCheck,
  LictorError,
  NO_TOKEN,
  type NodeService,
  Secret,
} from '@lictor/protocol/internal';
import type { AgentTokenStore } from '../acl/index.ts';
import type { LocalStore } from '../local/persistence.ts';
import { createCheckRow, type RowOrigin } from '../local/rows.ts';
import type { LocalState } from '../local/state.ts';
import { checkRunnable, createRunner, type RunnerDeps } from './create-runner.ts';
import { PeriodicCheck } from './periodic.ts';
import { MIN_DEREGISTER_MS } from './reaper.ts';
import type { CheckRunner } from './runner.ts';
import { TtlCheck } from './ttl.ts';

export interface CheckManagerDeps extends RunnerDeps {
  readonly state: LocalState;
  readonly tokens: Pick<AgentTokenStore, 'forRegistration'>;
  readonly store: LocalStore;
}

const START_PROBES_MS = 2_000;
const START_PROBES_AT_ONCE = 16;

/** The checks of this agent, with their rows, runners and files. */
export class CheckManager implements LocalChecks {
  readonly #deps: CheckManagerDeps;
  readonly #runners = new Map<string, CheckRunner>();

  constructor(deps: CheckManagerDeps) {
    this.#deps = deps;
  }

  list(): ReadonlyMap<string, HealthCheck> {
    return this.#deps.state.liveChecks;
  }

  get(checkId: string): HealthCheck | undefined {
    return this.#deps.state.liveChecks.get(checkId);
  }

  /** The number of runners of each kind, for /v1/agent/self. */
  countRunners(): { readonly monitors: number; readonly ttls: number } {
    const ttls = [...this.#runners.values()].filter((runner) => runner instanceof TtlCheck).length;
    return { monitors: this.#runners.size - ttls, ttls };
  }

  /** @throws LictorError as `planCheck` */
  async register(definition: CheckDefinition, options: RegisterOptions): Promise<void> {
    const { liveServices } = this.#deps.state;
    const planned = planCheck(definition, options.source, this.#deps.config(), liveServices);
    this.put(planned, liveServices.get(planned.ServiceID), options, 'check');
    await this.#deps.store.settled();
  }

  async deregister(checkId: string): Promise<void> {
    if (!this.#deps.state.liveChecks.has(checkId)) throw unknownCheck(checkId);
    this.drop(checkId);
    await this.#deps.store.settled();
  }

  updateTtl(checkId: string, status: CheckUpdateStatus, output: string): void {
    const { state, store, clock } = this.#deps;
    const record = state.checks.get(checkId);
    if (record === undefined || record.isDeleted) throw unknownCheck(checkId);
    const runner = this.#runners.get(checkId);
    if (!(runner instanceof TtlCheck)) {
      throw new LictorError('rejected', `CheckID ${JSON.stringify(checkId)} does not have associated TTL`);
    }
    const kept = runner.update(status, output);
    store.saveCheckState({ checkId, status, output: kept, expiresAtMs: clock.now() + (record.definition?.TTL ?? 0) });
  }

  runNow(serviceId: string): void {
    for (const { check } of this.#deps.state.checksOf(serviceId)) this.#runners.get(check.CheckID)?.runNow?.();
  }

  /** Adds or replaces a check that `checkRunnable` has accepted. Its ID and name are set. */
  put(definition: CheckDefinition, service: NodeService | undefined, options: RegisterOptions, origin: RowOrigin): void {
    const { state, store, config, logger } = this.#deps;
    const id = definition.CheckID;
    const afterMs = definition.DeregisterCriticalServiceAfter;
    if (afterMs > 0 && afterMs < MIN_DEREGISTER_MS) {
      logger.warn('check has deregister interval below minimum', { check: id, minimum_interval: formatDuration(MIN_DEREGISTER_MS) });
    }
    this.#stopRunner(id);
    const previous = state.liveChecks.get(id) ?? this.#storedTtlState(definition, service);
    const check = createCheckRow(config().nodeName, definition, service, previous, origin);
    const wasStored = state.checks.get(id)?.source === 'api';
    state.putCheck({ check, definition, token: options.token, source: options.source });
    if (options.source === 'api') store.saveCheck({ check, definition, isActive: true, token: options.token.reveal() });
    else if (wasStored) store.removeCheck(id);
    // An initial status counts as the first report, so that it expires like one.
    if (
      options.source === 'api' &&
      previous === undefined &&
      definition.TTL > 0 &&
      (check.Status === 'passing' || check.Status === 'warning')
    ) {
      store.saveCheckState({ checkId: id, status: check.Status, output: '', expiresAtMs: this.#deps.clock.now() + definition.TTL });
    }
    const token = (): Secret => (options.token.isEmpty ? this.#deps.tokens.forRegistration(options.source) : options.token);
    const runner = createRunner(id, definition, token, this.#deps, (status, output) => state.updateCheck(id, status, output));
    this.#runners.set(id, runner);
    runner.start();
  }

  /** Adds a check without a runner, for maintenance mode. */
  putPassive(check: HealthCheck, options: RegisterOptions): void {
    this.#deps.state.putCheck({ check, token: options.token, source: options.source });
    this.#deps.store.saveCheck({ check, token: options.token.reveal() });
  }

  drop(checkId: string): void {
    this.#stopRunner(checkId);
    const { state, store } = this.#deps;
    state.removeCheck(checkId);
    store.removeCheck(checkId);
    store.removeCheckState(checkId);
  }

  /** Restores the checks of the last run whose services are registered again, and drops the others. */
  restore(): void {
    const { state, store, logger, config } = this.#deps;
    for (const { check, definition, isActive, token } of store.loadChecks()) {
      const service = state.liveServices.get(check.ServiceID);
      const isOrphan = check.ServiceID !== '' && service === undefined;
      // A definition in the configuration files takes precedence.
      if (isOrphan || state.liveChecks.has(check.CheckID)) {
        store.removeCheck(check.CheckID);
        continue;
      }
      const options: RegisterOptions = { token: token === '' ? NO_TOKEN : new Secret(token), source: 'api' };
      try {
        if (definition === undefined) this.putPassive({ ...check, Node: config().nodeName }, options);
        else {
          checkRunnable(definition, 'api', config());
          this.put(
            this.#withoutOutdatedStatus(definition),
            service,
            options,
            check.Interval === '' || check.Timeout === '' ? 'service' : 'check',
          );
        }
      } catch (error) {
        const { message } = LictorError.from(error);
        logger.warn('a stored check could not be restored', { check: check.CheckID, error: message });
        if (isActive !== true || definition === undefined) continue;
        // The service would look healthy without the check. Its file stays, so that it runs again when the agent allows that.
        const row = createCheckRow(config().nodeName, definition, service, undefined, 'service');
        state.putCheck({ ...options, check: { ...row, Status: 'critical', Output: message } });
      }
    }
    store.retainCheckStates(state.liveChecks.keys());
  }

  /**
   * Checks are critical until their first probe. If a restarted agent reported that, its healthy services would get no traffic for up to an interval.
   * So it probes them before its first sync, for a limited time.
   */
  async probeAtStart(): Promise<void> {
    const due = [...this.#runners].flatMap(([id, runner]) =>
      runner instanceof PeriodicCheck && this.get(id)?.Status === 'critical' ? runner : [],
    );
    if (due.length === 0) return;
    const work = async (): Promise<void> => {
      while (due.length > 0) await due.pop()?.runEarly();
    };
    await doneWithin(this.#deps.clock, START_PROBES_MS, Promise.all(Array.from({ length: START_PROBES_AT_ONCE }, work)));
    due.length = 0;
  }

  stop(): void {
    for (const id of this.#runners.keys()) this.#stopRunner(id);
  }

  #stopRunner(id: string): void {
    this.#runners.get(id)?.stop();
    this.#runners.delete(id);
  }

  /**
   * Drops the initial status of a restored check, whose service may have failed since. A TTL check without a stored report keeps it, because
   * earlier releases stored none for the initial status.
   */
  #withoutOutdatedStatus(definition: CheckDefinition): CheckDefinition {
    const isUnreported = definition.TTL > 0 && this.#deps.store.loadCheckState(definition.CheckID) === undefined;
    return isUnreported ? definition : { ...definition, Status: '' };
  }

  /** The last TTL report from before a restart, unless it has expired. */
  #storedTtlState(definition: CheckDefinition, service: NodeService | undefined): HealthCheck | undefined {
    if (definition.TTL <= 0) return undefined;
    const { store, clock, config } = this.#deps;
    const stored = store.loadCheckState(definition.CheckID);
    if (stored === undefined) return undefined;
    if (stored.expiresAtMs <= clock.now()) {
      store.removeCheckState(definition.CheckID);
      return undefined;
    }
    return {
      ...createCheckRow(config().nodeName, definition, service, undefined, 'service'),
      Status: stored.status,
      Output: stored.output,
    };
  }
}

/**
 * Validates a check that is registered by itself, and sets its ID.
 * @throws LictorError with Consul's texts, checked in the order of PUT /v1/agent/check/register
 */
export function planCheck(
  definition: CheckDefinition,
  source: RegisterOptions['source'],
  config: RuntimeConfig,
  services: ReadonlyMap<string, unknown>,
): CheckDefinition {
  if (definition.Name === '') throw invalid('Missing check name');
  if (definition.Status !== '' && !isValidCheckStatus(definition.Status)) throw invalid('Bad check status');
  const problem = validateCheck(definition);
  if (problem !== undefined) throw invalid(`Invalid check: ${problem}`);
  if (definition.ServiceID !== '' && !services.has(definition.ServiceID)) {
    throw new LictorError('not-found', `ServiceID ${JSON.stringify(definition.ServiceID)} does not exist`);
  }
  checkRunnable(definition, source, config);
  const checkId = definition.CheckID || definition.ID || definition.Name;
  return { ...definition, ID: checkId, CheckID: checkId };
}

function invalid(message: string): LictorError {
  return new LictorError('invalid-argument', message);
}

function unknownCheck(checkId: string): LictorError {
  const text = `Unknown check ID ${JSON.stringify(checkId)}. Ensure that the check ID is passed, not the check name.`;
  return new LictorError('not-found', text);
}
