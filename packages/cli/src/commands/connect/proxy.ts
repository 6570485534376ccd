import { CommandFailure, defineApiCommand, EXIT } from '../../framework/command.ts';
import { booleanFlag } from '../../framework/flags.ts';
import { stopRequested } from '../../framework/io.ts';
import { runNodeProxy } from '../proxy/all.ts';
import { waitForAgent } from '../proxy/config-source.ts';
import { handoverFlags, nodeProxyFlags, proxyFlags } from '../proxy/flags.ts';
import { runSidecar } from '../proxy/sidecar.ts';
import { gatewayFlags, gatewayKindOf, registerOrFindGateway } from './gateway-registration.ts';

/** The flags that choose or describe one proxy. */
const SINGLE_PROXY_FLAGS = ['sidecar-for', 'proxy-id', 'service', 'upstream', 'listen', 'service-addr', 'register', 'register-id'];

export const command = defineApiCommand({
  usage: `
Usage: {program} connect proxy [options]

  Runs the built-in sidecar until it is stopped. It accepts mTLS connections for
  a service, connects the service to its upstreams, or both. The service itself
  does not need to support the mesh. The token (-token or CONSUL_HTTP_TOKEN)
  needs service:write. SIGUSR2 restarts or upgrades the proxy without refusing a
  connection.

  The sidecar of a registered service:

      $ {program} connect proxy -sidecar-for web

  All sidecars and gateways of the local agent, in one process:

      $ {program} connect proxy -all

  A client of "db" on local port 8181, without any registration:

      $ {program} connect proxy -service frontend -upstream db:8181

  Inbound connections on port 8443 for a service on port 8080:

      $ {program} connect proxy -service frontend -service-addr 127.0.0.1:8080 -listen ':8443'

  A gateway, which is registered first:

      $ {program} connect proxy -gateway api -register -service edge

  See docs/reference/proxy.md, and for -all docs/reference/node-proxy.md.
`,
  handlesSignals: true,
  outlives: 'its terminal',
  flags: {
    ...proxyFlags,
    ...nodeProxyFlags,
    ...handoverFlags,
    ...gatewayFlags,
    register: booleanFlag('Register the gateway at the local agent or, with -service and -listen, the proxy while it runs.'),
  },
  run: async ({ flags, given, args, io, client }) => {
    if (args.length > 0) throw new CommandFailure('==> Should have no non-flag arguments.');
    const serve = (): Promise<number> => stopRequested(io).then(() => EXIT.ok);
    const misplaced = (flags.all ? [...SINGLE_PROXY_FLAGS, ...Object.keys(gatewayFlags)] : ['except', 'token-dir']).find((name) =>
      given.has(name),
    );
    if (misplaced !== undefined) throw new CommandFailure(`==> -${misplaced} ${flags.all ? 'cannot be combined with' : 'requires'} -all.`);
    const handover = { pidFile: flags['pid-file'], timeoutMs: flags['handover-timeout'] };
    if (flags.all) return (await runNodeProxy({ flags, io, client, logTo: 'stdout', handover }, serve)) ?? EXIT.ok;
    const kind = gatewayKindOf(flags);
    let proxyId = flags['proxy-id'] || (io.env.CONNECT_PROXY_ID ?? '');
    if (kind !== undefined) {
      if (flags['sidecar-for'] !== '' || flags.listen !== '' || flags.upstream.size > 0) {
        throw new CommandFailure('==> -gateway cannot be combined with -sidecar-for, -listen or -upstream.');
      }
      await waitForAgent(client(), io);
      if (io.signal.aborted) return EXIT.ok;
      proxyId = await registerOrFindGateway(client(), kind, { ...flags, 'proxy-id': proxyId });
    }
    return (await runSidecar({ flags: { ...flags, 'proxy-id': proxyId }, io, client, logTo: 'stdout', handover }, serve)) ?? EXIT.ok;
  },
});
