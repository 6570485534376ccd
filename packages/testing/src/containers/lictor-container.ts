import { StartedLictorContainer } from './started-lictor-container.ts';
import { GenericContainer, getContainerRuntimeClient, Wait } from './testcontainers.ts';

/** The name that docker/build.sh gives to the image by default. */
const DEFAULT_IMAGE = 'lictor:dev';

export const HTTP_PORT = 8500;
export const CONFIG_DIR = '/lictor/config';
/** The first server of a cluster also waits for the others' containers, which start slowly on a busy machine. */
const STARTUP_TIMEOUT_MS = 120_000;

/**
 * An agent in a container. By default it is a development server (`-dev`); `withAgentFlags` changes that. It has all methods of testcontainers'
 * `GenericContainer`. The container is ready when the agent knows a leader.
 */
export class LictorContainer extends GenericContainer {
  #flags: readonly string[] = ['-dev'];
  #configs = 0;
  #token: string | undefined;

  constructor(image: string = defaultImage()) {
    super(image);
    this.withExposedPorts(HTTP_PORT)
      .withStartupTimeout(STARTUP_TIMEOUT_MS)
      .withWaitStrategy(
        Wait.forHttp('/v1/status/leader', HTTP_PORT, { abortOnContainerExit: true })
          .forStatusCode(200)
          .forResponsePredicate((leader) => leader.length > '""'.length),
      );
  }

  /** Sets the flags of `lictor agent`, which replace `-dev`. */
  withAgentFlags(...flags: readonly string[]): this {
    this.#flags = flags;
    return this;
  }

  /** Adds options that docs/reference/config.md lists. Later calls take precedence. */
  withConfig(config: Readonly<Record<string, unknown>>): this {
    const name = `${String(this.#configs++).padStart(3, '0')}-test.json`;
    return this.withSecretFile(`${CONFIG_DIR}/${name}`, JSON.stringify(config));
  }

  /** Sets the ACL token that `client()` and `lictor()` of the started container use. */
  withToken(token: string): this {
    this.#token = token;
    return this.withEnvironment({ CONSUL_HTTP_TOKEN: token });
  }

  /** Adds a file. Every user in the container can read it, so that the agent can. */
  withSecretFile(path: string, content: string): this {
    return this.withCopyContentToContainer([{ content, target: path, mode: 0o444 }]);
  }

  override async start(): Promise<StartedLictorContainer> {
    // No registry has the default image, so testcontainers must not try to pull it.
    if (this.imageName.string === DEFAULT_IMAGE && !(await (await getContainerRuntimeClient()).image.exists(this.imageName))) {
      throw new Error(`the image ${DEFAULT_IMAGE} does not exist: run "docker compose build" in a clone of Lictor, or set LICTOR_IMAGE`);
    }
    this.withCommand(['agent', '-client=0.0.0.0', ...this.#flags]);
    return new StartedLictorContainer(await super.start(), HTTP_PORT, this.#token);
  }
}

/** Returns the image in `LICTOR_IMAGE`, or the one that docker/build.sh builds. */
export function defaultImage(env: Readonly<Record<string, string | undefined>> = process.env): string {
  return env['LICTOR_IMAGE'] || DEFAULT_IMAGE;
}
