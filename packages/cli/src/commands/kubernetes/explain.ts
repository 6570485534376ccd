import { explainCall } from '@lictor/kubernetes';
import { createClient } from '@lictor/sdk';
import { CommandFailure, defineCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { print } from '../../framework/io.ts';
import { printFinding } from '../troubleshoot/examination.ts';
import { openRemote, remoteFlags, tokenFor } from './remote.ts';

const PLACE = /^(?:(?<namespace>[a-z\d-]+)\/)?(?<name>[a-z\d][a-z\d.-]*)(?::(?<port>[a-z\d-]+))?$/;

export const command = defineCommand({
  synopsis: 'Explain why a workload can or cannot call a Service',
  usage: `
Usage: {program} kubernetes explain [options] CALLER SERVICE[:PORT]

  Follows a call from a pod or a workload to a Service: the sidecars, the
  endpoints, the routing and the intentions. Both names may begin with
  NAMESPACE/. Each fault is marked with ! and has its remedies, and the exit
  code is then 2.

      $ {program} kubernetes explain shop/client web
      $ {program} kubernetes explain shop/client billing/api:9090
`,
  flags: remoteFlags,
  run: async ({ flags, args, io }) => {
    const [from, to] = args.map((text) => PLACE.exec(text)?.groups);
    if (args.length !== 2 || from?.['name'] === undefined || to?.['name'] === undefined)
      throw new CommandFailure('Expected two arguments: [NAMESPACE/]CALLER [NAMESPACE/]SERVICE[:PORT]');
    using release = await openRemote(flags, io);
    const caller = { namespace: from['namespace'] ?? release.namespace, name: from['name'] };
    // The name of a Service has no dot, so one shows that the user has copied the name in DNS.
    const [name = '', namespace = to['namespace'] ?? caller.namespace] = to['name'].split('.');
    const servers = createClient({ address: release.url, token: await tokenFor(release, io) });
    const call = { caller, service: { namespace, name }, port: to['port'] ?? '' };
    let hasFault = false;
    await withErrorPrefix('Error following the call', async () => {
      for await (const { message, remedies = [] } of explainCall(call, { kube: release.kube, servers })) {
        printFinding({ isGood: remedies.length === 0, message, remedies }, io);
        hasFault ||= remedies.length > 0;
      }
    }).finally(() => void servers.close());
    if (hasFault) return EXIT.other;
    print(io, 'The mesh lets this call pass. If it still fails, look at the application, and at NetworkPolicies.');
    return EXIT.ok;
  },
});
