import { joinHostPort, messageOf } from '@lictor/base';
import { createClient, type ClientConfig, type LictorClient } from '@lictor/sdk';
import type { StartedTestContainer } from 'testcontainers';
import { poll } from '../readiness.ts';
import { AbstractStartedContainer, getContainerRuntimeClient } from './testcontainers.ts';

const PAUSE_RETRY_MS = 200;
const PAUSE_TIMEOUT_MS = 60_000;

/** A running agent, which can be killed, paused and started again. */
export class StartedLictorContainer extends AbstractStartedContainer {
  readonly #httpPort: number;
  readonly #token: string | undefined;
  #mappedPort: number;

  constructor(started: StartedTestContainer, httpPort: number, token?: string) {
    super(started);
    this.#httpPort = httpPort;
    this.#token = token;
    this.#mappedPort = started.getMappedPort(httpPort);
  }

  /** `host:port` of the HTTP API for this process. It changes when the container is restarted. */
  get address(): string {
    return joinHostPort(this.getHost(), this.#mappedPort);
  }

  /** Creates a client for this agent's API. The caller must close it. */
  client(config: Omit<ClientConfig, 'address'> = {}): LictorClient {
    return createClient({ ...(this.#token !== undefined && { token: this.#token }), ...config, address: this.address });
  }

  /** Runs `lictor ARGS` in the container and returns its output. @throws Error with the output when it fails */
  async lictor(...args: readonly string[]): Promise<string> {
    const { exitCode, stdout, output } = await this.exec(['lictor', ...args]);
    if (exitCode !== 0) throw new Error(`lictor ${args.join(' ')} in ${this.getName()} ended with ${exitCode}: ${output}`);
    return stdout;
  }

  /** Kills all processes in the container with SIGKILL. */
  async kill(): Promise<void> {
    await (await this.#container()).kill({ signal: 'SIGKILL' });
  }

  /** Starts a killed container again, with its data, and waits until the agent knows a leader. */
  async revive(): Promise<void> {
    await this.restart({ timeout: 0 });
  }

  /** Pauses all processes in the container. Connections stay open. */
  async pause(): Promise<void> {
    const container = await this.#container();
    const attempt = () =>
      container.pause().then(
        () => true,
        // With cgroup v1, the engine gives up when a busy machine does not stop the processes soon enough.
        (error: unknown) => (messageOf(error).includes('unable to freeze') ? false : Promise.reject(error)),
      );
    await poll(attempt, PAUSE_RETRY_MS, performance.now() + PAUSE_TIMEOUT_MS, 'the container engine is unable to freeze the container');
  }

  async resume(): Promise<void> {
    await (await this.#container()).unpause();
  }

  override async restart(...options: Parameters<StartedTestContainer['restart']>): Promise<void> {
    await super.restart(...options);
    await this.refreshAddress();
  }

  /** Reads the port of the API from the container engine, after the container was connected to its network again. */
  async refreshAddress(): Promise<void> {
    const { NetworkSettings } = await (await this.#container()).inspect();
    const mapped = NetworkSettings.Ports[`${this.#httpPort}/tcp`]?.[0]?.HostPort;
    if (mapped !== undefined) this.#mappedPort = Number(mapped);
  }

  async #container() {
    return (await getContainerRuntimeClient()).container.getById(this.getId());
  }
}
