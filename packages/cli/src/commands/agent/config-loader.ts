import { agentEnvironment, loadAgentConfig } from '@lictor/agent/internal';
import { type FetchedLayer, type LoadRequest, type RuntimeConfig, systemSecretSources } from '@lictor/config/internal';

/** Loads the agent's configuration, and remembers the files that it comes from. */
export class ConfigLoader {
  readonly #request: LoadRequest;
  readonly #secretFiles = new Set<string>();

  constructor(request: LoadRequest) {
    this.#request = request;
  }

  /** @throws InputError */
  load(fetched?: FetchedLayer, runningNodeId?: string): RuntimeConfig {
    this.#secretFiles.clear();
    const readFile = (path: string): string => {
      this.#secretFiles.add(path);
      return systemSecretSources.readFile(path);
    };
    const environment = { ...agentEnvironment, secrets: { ...systemSecretSources, readFile } };
    return loadAgentConfig({ ...this.#request, fetched }, environment, runningNodeId);
  }

  /** The files and folders of the last load. One that failed counts too, because the secret that it lacked may still arrive. */
  paths(): readonly string[] {
    return [...this.#request.configPaths, ...this.#secretFiles];
  }
}
