import { connect } from 'node:net';
import { type Clock, coalesce } from '@lictor/base';
import { freePort, isPortFree } from '@lictor/base/system';
import { sidecarId } from '@lictor/mesh/internal';
import { InputError } from '@lictor/protocol/internal';
import { compareLists, describeChanges } from './changes.ts';
import type { DevAgent } from './dev-agent.ts';
import { refusalOf, replaceEntries } from './entries.ts';
import { type MergedLog, OWN_NAME } from './merged-log.ts';
import { DEV_HOST, type DevPlan, healthCheckId, type PlannedInstance, planProject, portPurposes, processCheckId } from './plan.ts';
import type { DevProject, LocatedEntry, LocatedService } from './project.ts';
import { type Launcher, type ProgramState, Supervisor } from './supervisor.ts';

export interface SessionDeps {
  readonly agent: DevAgent;
  readonly launcher: Launcher;
  readonly log: MergedLog;
  readonly clock: Clock;
}

/** Brings the agent and the processes to the state that a project asks for. Calls of `apply` must not overlap. */
export class DevSession {
  /** Resolves when all programs have been up at once for the first time. */
  readonly ready: Promise<void>;
  readonly #deps: SessionDeps;
  readonly #ready = Promise.withResolvers<void>();
  readonly #ports = new Map<string, number>();
  readonly #services = new Map<string, LocatedService>();
  readonly #supervisors = new Map<string, Supervisor>();
  /** The state that the process check of each instance has in the agent. */
  readonly #published = new Map<string, ProgramState>();
  readonly #publishSoon = coalesce(() => this.#publish());
  #entries: readonly LocatedEntry[] = [];
  #isFirst = true;
  #isStopping = false;

  constructor(deps: SessionDeps) {
    this.#deps = deps;
    this.ready = this.#ready.promise;
  }

  /** @throws InputError when the agent refuses the config entries. Nothing has changed then */
  async apply(project: DevProject): Promise<void> {
    const { agent, log } = this.#deps;
    const plan = await this.#plan(project);
    const changes = await replaceEntries(agent.client.config, this.#entries, plan.entries);
    this.#entries = plan.entries;
    log.addNames(plan.instances.map(({ id }) => id));
    this.#announce(describeChanges(changes, ({ id }) => id));
    await this.#stopOutdated(plan.instances);
    await this.#register(plan.services);
    if (this.#isStopping) return;
    if (this.#isFirst) agent.startProxies();
    this.#isFirst = false;
    for (const instance of plan.instances) this.#supervise(instance);
    this.#publishSoon();
  }

  /** Stops all programs, and starts none afterwards. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    await Promise.all([...this.#supervisors.values()].map((supervisor) => supervisor.stop()));
  }

  /** Whether a check fails only because its sidecar is starting or its program is down, which is reported by itself. */
  isExplained(checkId: string): boolean {
    if (/-sidecar-proxy:\d+$/.test(checkId)) return true;
    return [...this.#supervisors].some(([id, { state }]) => checkId === healthCheckId(id) && !state.isUp);
  }

  async #plan(project: DevProject): Promise<DevPlan> {
    for (const purpose of portPurposes(project)) if (!this.#ports.has(purpose)) this.#ports.set(purpose, await freePort());
    const httpAddress = `${DEV_HOST}:${this.#deps.agent.ports.http}`;
    return planProject(project, { httpAddress, portOf: (purpose) => this.#ports.get(purpose) ?? 0 });
  }

  /** All outdated programs end before any starts, because one may take the port of another. */
  async #stopOutdated(instances: readonly PlannedInstance[]): Promise<void> {
    const running = [...this.#supervisors.values()].map(({ instance }) => instance);
    const { changed, removed } = compareLists(
      running,
      instances,
      ({ id }) => id,
      ({ launch, port, isNative }) => ({ launch, port, isNative }),
    );
    for (const { id } of changed) this.#deps.log.notice(id, 'restarts with its new settings');
    for (const { id } of removed) this.#deps.log.notice(id, 'stops, because the project no longer has it');
    const stop = async ({ id }: PlannedInstance): Promise<void> => {
      await this.#supervisors.get(id)?.stop();
      this.#supervisors.delete(id);
    };
    await Promise.all([...changed, ...removed].map(stop));
  }

  /** A registration that the agent refuses is reported and keeps its former state. The others do not depend on it. */
  async #register(services: readonly LocatedService[]): Promise<void> {
    const { client } = this.#deps.agent;
    const idOf = ({ registration }: LocatedService): string => registration.ID;
    const changes = compareLists([...this.#services.values()], services, idOf, ({ registration }) => registration);
    for (const id of changes.removed.map(idOf)) {
      // The agent refuses this when the service was deregistered by other means.
      await refusalOf(client.agent.deregisterService(id));
      this.#services.delete(id);
    }
    for (const service of [...changes.added, ...changes.changed]) {
      const formerSidecar = sidecarIdOf(this.#services.get(idOf(service)));
      const reason = await refusalOf(client.agent.registerService(service.registration, { replaceExistingChecks: true }));
      if (reason === undefined) this.#services.set(idOf(service), service);
      else
        this.#deps.log.notice(OWN_NAME, new InputError(`${idOf(service)} is not registered: ${reason}`, service.place).detail, 'trouble');
      this.#published.delete(idOf(service));
      // The agent keeps a sidecar that a new registration no longer has.
      if (reason === undefined && formerSidecar !== undefined && formerSidecar !== sidecarIdOf(service))
        await refusalOf(client.agent.deregisterService(formerSidecar));
    }
    const isDone = (service: LocatedService): boolean => this.#services.get(idOf(service)) === service;
    const done = { ...changes, added: changes.added.filter(isDone), changed: changes.changed.filter(isDone) };
    this.#announce(describeChanges(done, (service) => `service ${idOf(service)}`));
  }

  #supervise(instance: PlannedInstance): void {
    const { agent, ...deps } = this.#deps;
    const present = this.#supervisors.get(instance.id);
    if (present !== undefined) return void (present.instance = instance);
    const supervisor = new Supervisor(instance, {
      ...deps,
      hasListeners: (each) => agent.hasListeners(each),
      missingUpstreams: (each) => agent.missingUpstreams(each),
      isPortFree,
      isListening,
      onState: this.#publishSoon,
    });
    this.#supervisors.set(instance.id, supervisor);
    supervisor.start();
  }

  /** Copies the states of the programs to their checks, so that the mesh sends no calls to one that is down. */
  async #publish(): Promise<void> {
    for (const [id, { state, instance }] of this.#supervisors) {
      if (this.#isStopping || instance.isNative || this.#published.get(id) === state) continue;
      this.#published.set(id, state);
      // The check is gone when the service was deregistered by other means.
      await this.#deps.agent.client.agent
        .updateCheck(processCheckId(id), state.isUp ? 'passing' : 'critical', state.text)
        .catch(() => undefined);
    }
    if (!this.#isStopping && this.#supervisors.values().every(({ state }) => state.isUp)) this.#ready.resolve();
  }

  #announce(lines: readonly string[]): void {
    if (!this.#isFirst) for (const line of lines) this.#deps.log.notice(OWN_NAME, line);
  }
}

function sidecarIdOf(service: LocatedService | undefined): string | undefined {
  return service?.registration.Connect?.SidecarService && sidecarId(service.registration.ID);
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, DEV_HOST);
    // A greeting that is left unread would make the program see a reset.
    socket.once('connect', () => resolve(true)).on('error', () => resolve(false));
    socket.resume().end().unref();
  });
}
