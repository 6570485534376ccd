import { systemClock as clock, systemRandom as random } from '@lictor/base/system';
import { type EnvoyLauncher, runDataplane } from '@lictor/dataplane/internal';
import { LICTOR_VERSION } from '@lictor/protocol/internal';
import { defineCommand, EXIT, withErrorPrefix } from '../../framework/command.ts';
import { type Io, print } from '../../framework/io.ts';
import { threadsFor } from '../../threads/threads.ts';
import { findEnvoyBinary, startEnvoy } from '../connect/envoy/launch.ts';
import { dataplaneFlags } from './flags.ts';
import { readSettings, toDataplaneSettings } from './settings.ts';

/** A thread has a heap of its own, for which the memory limit of a small sidecar has no room. */
const BYTES_PER_THREAD = 128 * 1024 * 1024;

export const command = defineCommand({
  usage: `
Usage: {program} dataplane [options] [-- ENVOY_OPTIONS]

  Runs Envoy or the built-in proxy for a sidecar or gateway that is registered
  in the catalog. It finds the servers, logs in, and moves to another server
  when its own fails. It accepts the flags, the DP_ variables and the file of
  consul-dataplane.

      $ {program} dataplane -addresses servers.internal -grpc-port 8503 \\
          -ca-certs ca.pem -proxy-node-name pods -proxy-id web-1-proxy

  See docs/reference/dataplane.md.
`,
  handlesSignals: true,
  outlives: 'any reader',
  flags: dataplaneFlags,
  forwardsArguments: true,
  run: async (invocation) => {
    const { flags, args, io } = invocation;
    if (flags.version) {
      print(io, `Lictor v${LICTOR_VERSION}`);
      return EXIT.ok;
    }
    const settings = toDataplaneSettings(await readSettings(invocation));
    if (settings.proxy === 'builtin') (await import('../../threads/contain-faults.ts')).containProxyFaults(io);
    const { signal, env, stdout, stderr } = io;
    const threads = settings.proxy === 'builtin' ? threadsFor('proxies', io, mostThreads(settings.envoyConcurrency)) : undefined;
    const host = { clock, random, signal, env, stdout, stderr, threads, envoy: envoyLauncher(args, io) };
    return withErrorPrefix('Error running the dataplane', () => runDataplane(settings, host));
  },
});

/** A concurrency or a memory limit of 0 is none. */
function mostThreads(concurrency: number): number {
  const fitting = Math.floor((process.constrainedMemory() || Infinity) / BYTES_PER_THREAD);
  return Math.max(1, Math.min(concurrency || Infinity, fitting));
}

function envoyLauncher(args: readonly string[], io: Io): EnvoyLauncher {
  // Envoy has to keep running for the grace period, so it gets only the signal that reopens its access logs. It needs no credentials.
  const env = Object.fromEntries(Object.entries(io.env).filter(([name]) => !name.startsWith('DP_CREDENTIAL_')));
  return {
    args,
    find: (path) => findEnvoyBinary(path, io),
    start: (launch) => startEnvoy(launch, { ...io, env, onSignal: (listener) => io.onSignal(listener, ['SIGUSR1']) }),
  };
}
