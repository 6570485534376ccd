import { resolve } from 'node:path';
import { representedBy } from '@lictor/mesh/internal';
import { NodeProxy, registrationsAt, type SocketKeeper } from '@lictor/proxy/internal';
import { SharedConnections } from '@lictor/sdk/internal';
import type { FlagValues } from '../../framework/flags.ts';
import { type ClientFlagValues, clientConfig } from '../../framework/http-flags.ts';
import type { Io } from '../../framework/io.ts';
import { containProxyFaults } from '../../threads/contain-faults.ts';
import { printInfo, waitForAgent } from './config-source.ts';
import type { nodeProxyFlags } from './flags.ts';
import type { ProxySetup } from './setup.ts';
import { type DataPlane, runDataPlane, type SidecarInvocation } from './sidecar.ts';
import { TokenFolder } from './token-folder.ts';

type NodeProxyInvocation = SidecarInvocation & { readonly flags: FlagValues<typeof nodeProxyFlags> & ClientFlagValues };

/** Runs the proxies of all registrations of the agent (`connect proxy -all`), as `runDataPlane` describes. */
export async function runNodeProxy(invocation: NodeProxyInvocation, whileReady: () => Promise<number>): Promise<number | undefined> {
  const { flags, io, client } = invocation;
  let connections: SharedConnections | undefined;
  const prepare = async ({ options, deps }: ProxySetup, banner: Io, keeper?: SocketKeeper): Promise<DataPlane> => {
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
