import { type EnvoyLauncher, runDataplane } from '@lictor/dataplane';
import { LICTOR_VERSION } from '@lictor/protocol';
import { systemClock as clock, systemRandom as random } from '@lictor/protocol/system';
import { defineCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { type Io, print } from '../../framework/io.ts';
import { findEnvoyBinary } from '../connect/envoy/binary.ts';
import { startEnvoy } from '../connect/envoy/launch.ts';
import { dataplaneFlags } from './flags.ts';
import { readSettings, toDataplaneSettings } from './settings.ts';

export const command = defineCommand({
  synopsis: 'Run a proxy without a client agent',
  usage: `
Usage: {program} dataplane [options] [-- ENVOY_OPTIONS]

  Runs Envoy or the built-in proxy for a sidecar or gateway that is registered
  in the catalog. It finds the servers, logs in, and moves to another server
  when its own fails. It accepts the flags, the DP_ variables and the file of
  consul-dataplane.

      $ {program} dataplane -addresses servers.internal -grpc-port 8503 \\
          -ca-certs ca.pem -proxy-node-name pods -proxy-id web-1-proxy
`,
  handlesSignals: true,
  outlives: 'any reader',
  flags: dataplaneFlags,
  run: async (invocation) => {
    const { flags, args, io } = invocation;
    if (flags.version) {
      print(io, `Lictor v${LICTOR_VERSION}`);
      return EXIT.ok;
    }
    const settings = toDataplaneSettings(await readSettings(invocation));
    if (settings.proxy === 'builtin') (await import('../../threads/contain-faults.ts')).containProxyFaults(io);
    const { signal, env, stdout, stderr } = io;
    const host = { clock, random, signal, env, stdout, stderr, envoy: envoyLauncher(args, io) };
    return withErrorPrefix('Error running the dataplane', () => runDataplane(settings, host));
  },
});

function envoyLauncher(args: readonly string[], io: Io): EnvoyLauncher {
  // Signals are not forwarded, because Envoy has to keep running for the grace period. The variables with credentials are removed too.
  const env = Object.fromEntries(Object.entries(io.env).filter(([name]) => !name.startsWith('DP_CREDENTIAL_')));
  return {
    args,
    find: (path) => findEnvoyBinary(path, io),
    start: (launch) => startEnvoy(launch, { ...io, env, onSignal: () => () => undefined }),
  };
}
