import { type Backoff, type Clock, longestBackoffMs, messageOf, sleep } from '@lictor/base';
import { formatDuration } from '@lictor/protocol/internal';
import type { MergedLog, Style } from './merged-log.ts';
import type { PlannedInstance } from './plan.ts';

/** One run of a program. */
export interface RunningProgram {
  /** Resolves when the program has ended, with words that follow its name, such as `ended with exit code 1`. It never rejects. */
  readonly ended: Promise<string>;
  /** Ends the program and all that it has started, and resolves when they are gone. It is also called after the program has ended. */
  stop(): Promise<void>;
}

/** Starts the programs of a project as processes, or those of the demo inside this one. */
export interface Launcher {
  /** @throws Error that says why the program cannot start */
  launch(instance: PlannedInstance): Promise<RunningProgram>;
}

const RESTART: Backoff = { firstMs: 500, maxMs: 10_000 };
/** A program that has run for this long is restarted after the shortest pause again. */
const STABLE_MS = 10_000;
const POLL_MS = 50;
/** The pauses between the probes of a program's port. They grow slowly, because the first seconds matter. */
const PROBE: Backoff = { firstMs: 10, maxMs: 1000, growth: 'square' };
/** A wait that lasts this long is explained. */
const SLOW_WAIT_MS = 5000;
/** After this time a program starts although an upstream has no healthy instance. */
const UPSTREAM_WAIT_MS = 20_000;

export interface SupervisorDeps {
  readonly clock: Clock;
  readonly log: Pick<MergedLog, 'notice'>;
  readonly launcher: Launcher;
  readonly hasListeners: (instance: PlannedInstance) => boolean;
  readonly missingUpstreams: (instance: PlannedInstance) => readonly string[];
  readonly isPortFree: (port: number) => Promise<boolean>;
  readonly isListening: (port: number) => Promise<boolean>;
  /** Is called at each change of `state`. */
  readonly onState: (supervisor: Supervisor) => void;
}

/** Whether a program can take calls, and the same in words. */
export interface ProgramState {
  readonly isUp: boolean;
  readonly text: string;
}

/** Keeps one instance running: it waits for the upstreams, starts the program, and starts it again after its end. */
export class Supervisor {
  /** The owner may replace this by an instance with the same launch. */
  instance: PlannedInstance;
  state: ProgramState = { isUp: false, text: 'waits for its upstreams' };
  readonly #deps: SupervisorDeps;
  readonly #stopping = new AbortController();
  readonly #stopped = new Promise<void>((done) => this.#stopping.signal.addEventListener('abort', () => done()));
  #done: Promise<void> = Promise.resolve();

  constructor(instance: PlannedInstance, deps: SupervisorDeps) {
    this.instance = instance;
    this.#deps = deps;
  }

  start(): void {
    this.#done = this.#supervise();
  }

  /** Resolves when the program and all its children are gone. */
  stop(): Promise<void> {
    this.#stopping.abort();
    return this.#done;
  }

  async #supervise(): Promise<void> {
    const { clock } = this.#deps;
    const { signal } = this.#stopping;
    await this.#awaitUpstreams();
    for (let failures = 0; !signal.aborted; ) {
      const startedMs = clock.monotonic();
      const end = await this.#runOnce().catch((error: unknown) => `cannot start: ${messageOf(error)}`);
      if (signal.aborted) return;
      failures = clock.monotonic() - startedMs >= STABLE_MS ? 1 : failures + 1;
      const pauseMs = longestBackoffMs(RESTART, failures);
      this.#setState(false, end);
      this.#notice(`${end}; next start in ${formatDuration(pauseMs)}`, 'trouble');
      await this.#pause(pauseMs, signal);
    }
  }

  async #awaitUpstreams(): Promise<void> {
    const { clock, hasListeners, missingUpstreams } = this.#deps;
    const { signal } = this.#stopping;
    const startedMs = clock.monotonic();
    for (let isExplained = false; !signal.aborted; await this.#pause(POLL_MS, signal)) {
      const waitedMs = clock.monotonic() - startedMs;
      const missing = missingUpstreams(this.instance).join(', ');
      if (hasListeners(this.instance)) {
        if (missing === '') return;
        if (waitedMs >= UPSTREAM_WAIT_MS) return this.#notice(`starts without a healthy instance of ${missing}`, 'warning');
      }
      if (isExplained || waitedMs < SLOW_WAIT_MS) continue;
      isExplained = true;
      this.#notice(`waits for ${missing || 'its sidecar'}`, 'quiet');
    }
  }

  /** Resolves with the words for the program's end. @throws Error when it cannot start */
  async #runOnce(): Promise<string> {
    const { port } = this.instance;
    // The mesh would otherwise send this service's calls to the program that has the port.
    if (!(await this.#deps.isPortFree(port))) throw new Error(`another program listens on port ${port}`);
    if (this.#stopping.signal.aborted) return 'was stopped';
    const launched = await this.#deps.launcher.launch(this.instance);
    const running = new AbortController();
    const probing = this.#awaitPort(running.signal);
    const end = await Promise.race([launched.ended, this.#stopped.then(() => 'was stopped')]);
    running.abort();
    this.#setState(false, end);
    await Promise.all([launched.stop(), probing]);
    return end;
  }

  async #awaitPort(signal: AbortSignal): Promise<void> {
    const { clock, isListening } = this.#deps;
    const { port, address, mustListen, isNative } = this.instance;
    const startedMs = clock.monotonic();
    this.#setState(!mustListen, mustListen ? `does not listen on port ${port} yet` : 'runs');
    // A native program would count a probe as a refused caller.
    if (isNative) return;
    for (let probes = 1, isExplained = !mustListen; !signal.aborted; probes++) {
      if ((await isListening(port)) && !signal.aborted) {
        this.#notice(`listens on ${address}`, 'quiet');
        return this.#setState(true, `listens on port ${port}`);
      }
      if (!isExplained && clock.monotonic() - startedMs >= SLOW_WAIT_MS) {
        isExplained = true;
        this.#notice(`does not listen on ${address} yet, and gets no calls until it does. Does it use $PORT?`, 'warning');
      }
      await this.#pause(longestBackoffMs(PROBE, probes), signal);
    }
  }

  #setState(isUp: boolean, text: string): void {
    this.state = { isUp, text };
    this.#deps.onState(this);
  }

  #notice(text: string, style: Style): void {
    this.#deps.log.notice(this.instance.id, text, style);
  }

  #pause(delayMs: number, signal: AbortSignal): Promise<void> {
    return sleep(this.#deps.clock, delayMs, signal).catch(() => undefined);
  }
}
