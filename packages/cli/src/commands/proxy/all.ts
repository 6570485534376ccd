import { readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Logger } from '@lictor/base';
import { representedBy } from '@lictor/mesh/internal';
import { Secret } from '@lictor/protocol/internal';
import { type HandoverSockets, NodeProxy, registrationsAt } from '@lictor/proxy/internal';
import { readTokenFile, SharedConnections } from '@lictor/sdk/internal';
import { CommandFailure, describeError } from '../../framework/command.ts';
import type { FlagValues } from '../../framework/flags.ts';
import { clientConfig, type ClientFlagValues } from '../../framework/http-flags.ts';
import type { Io } from '../../framework/io.ts';
import { containProxyFaults } from '../../threads/contain-faults.ts';
import { printInfo, waitForAgent } from './config-source.ts';
import type { nodeProxyFlags } from './flags.ts';
import type { ProxySetup } from './setup.ts';
import { type DataPlane, runDataPlane, type SidecarInvocation } from './sidecar.ts';

type NodeProxyInvocation = SidecarInvocation & { readonly flags: FlagValues<typeof nodeProxyFlags> & ClientFlagValues };

const READABLE_BY_OTHERS = 0o004;
const ENTERABLE_BY_OTHERS = 0o001;

/** Runs the proxies of all registrations of the agent (`connect proxy -all`), as `runDataPlane` describes. */
export async function runNodeProxy(invocation: NodeProxyInvocation, whileReady: () => Promise<number>): Promise<number | undefined> {
  const { flags, io, client } = invocation;
  let connections: SharedConnections | undefined;
  const prepare = async ({ options, deps }: ProxySetup, banner: Io, keeper?: HandoverSockets): Promise<DataPlane> => {
    const tokens = flags['token-dir'] === '' ? undefined : new TokenFolder(resolve(io.cwd, flags['token-dir']), deps.logger);
    printInfo(banner, 'Configuration mode', 'All proxies of the agent');
    await waitForAgent(client(), banner);
    connections = new SharedConnections(clientConfig(flags, io));
    const registrations = registrationsAt(connections, (listed) => tokens?.tokenOf(representedBy(listed)));
    const proxy = new NodeProxy(
      { ...options, except: flags.except },
      { ...deps, registrations, socketsOf: keeper?.socketsOf.bind(keeper) },
    );
    containProxyFaults(io);
    const serving = (): string[] | undefined => {
      const { State, Proxies } = proxy.status();
      return State === 'ready' ? Proxies.filter((each) => each.State === 'ready').map(({ ID }) => ID) : undefined;
    };
    return { start: async () => proxy.start(), stop: () => proxy.stop(), serving };
  };
  try {
    return await runDataPlane(invocation, prepare, whileReady);
  } finally {
    await connections?.close();
  }
}

/**
 * A folder with the file `SERVICE.token` for each service that has a token of its own. Files are named by the service and not by the
 * proxy's ID, because ACLs decide who may register a proxy for a service, while anybody may choose any free ID.
 */
class TokenFolder {
  readonly #path: string;
  readonly #logger: Logger;
  readonly #reported = new Set<string>();

  /** @throws CommandFailure when the folder cannot be read */
  constructor(path: string, logger: Logger) {
    this.#path = path;
    this.#logger = logger;
    try {
      readdirSync(path);
    } catch (error) {
      throw new CommandFailure(`==> -token-dir cannot be read: ${describeError(error)}`);
    }
  }

  /**
   * Reads a service's token, or returns undefined when it has no file.
   * @throws Error for a file that is unreadable or empty, so that the service does not silently run with the token of the process
   */
  tokenOf(service: string): Secret | undefined {
    // The name is escaped, because a service's name may contain slashes.
    const file = join(this.#path, `${encodeURIComponent(service)}.token`);
    const mode = statSync(file, { throwIfNoEntry: false })?.mode;
    if (mode === undefined) return undefined;
    if (mode & READABLE_BY_OTHERS && !this.#reported.has(file) && statSync(this.#path).mode & ENTERABLE_BY_OTHERS) {
      this.#reported.add(file);
      this.#logger.warn('every user of this machine may read a token file', { file });
    }
    const token = readTokenFile(file);
    if (token === '') throw new Error(`the token file ${file} is empty`);
    return new Secret(token);
  }
}
