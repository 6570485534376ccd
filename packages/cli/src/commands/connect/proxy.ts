import { CommandFailure, defineApiCommand } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { proxyFlags } from '../proxy/flags.ts';
import { runSidecar, stopRequested } from '../proxy/sidecar.ts';

export const command = defineApiCommand({
  synopsis: 'Run a sidecar proxy',
  usage: `
Usage: {program} connect proxy [options]

  Runs the built-in sidecar until it is stopped. It accepts mTLS connections for
  a service, connects the service to its upstreams, or both. The service itself
  does not need to support the mesh. The token (-token or CONSUL_HTTP_TOKEN)
  needs service:write.

  The sidecar of a registered service:

      $ {program} connect proxy -sidecar-for web

  A client of "db" on local port 8181, without any registration:

      $ {program} connect proxy -service frontend -upstream db:8181

  Inbound connections on port 8443 for a service on port 8080:

      $ {program} connect proxy -service frontend -service-addr 127.0.0.1:8080 -listen ':8443'
`,
  handlesSignals: true,
  outlives: 'its terminal',
  flags: proxyFlags,
  run: async ({ flags, args, io, client }) => {
    if (args.length > 0) throw new CommandFailure('==> Should have no non-flag arguments.');
    const serve = (): Promise<number> => stopRequested(io).then(() => EXIT.ok);
    return (await runSidecar({ flags, io, client, logTo: 'stdout' }, serve)) ?? EXIT.ok;
  },
});
