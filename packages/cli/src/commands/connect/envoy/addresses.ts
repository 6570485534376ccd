import { once } from 'node:events';
import { createServer } from 'node:net';
import { type HostPort, joinHostPort, parseHostPort } from '@lictor/base';
import { preferIpv4, resolveHost, systemClock } from '@lictor/base/system';
import { loadCas } from '@lictor/pki/tls';
import { ApiError, type LictorClient } from '@lictor/sdk';
import type { BootstrapOptions } from '@lictor/xds/internal';
import { CommandFailure, describeError, withErrorPrefix } from '../../../framework/command.ts';
import { clientConfig } from '../../../framework/http-flags.ts';
import { type Io, printError } from '../../../framework/io.ts';
import type { EnvoyFlagValues } from './flags.ts';

const DEFAULT_GRPC_ADDRESS = 'localhost:8502';

/** Returns the address of the xDS server, and the CA with which Envoy verifies that server. */
export async function findXdsServer(
  flags: EnvoyFlagValues,
  client: LictorClient,
  io: Io,
): Promise<Pick<BootstrapOptions, 'xdsAddress' | 'xdsTls'>> {
  const own = {
    caFile: flags['grpc-ca-file'] || (io.env.CONSUL_GRPC_CACERT ?? ''),
    caPath: flags['grpc-ca-path'] || (io.env.CONSUL_GRPC_CAPATH ?? ''),
    serverName: undefined,
  };
  const hasOwnCa = own.caFile !== '' || own.caPath !== '';
  const { caFile = '', caPath = '', serverName } = hasOwnCa ? own : (clientConfig(flags, io).tls ?? {});
  const hasCa = caFile !== '' || caPath !== '';
  const url = flags['grpc-addr'] || io.env.CONSUL_GRPC_ADDR || (await askForGrpcUrl(client, hasCa, io));
  const isSocket = /^unix:\/\//i.test(url);
  const address = url.replace(/^(?:unix|https?):\/\//i, '');
  const xdsAddress = isSocket ? { path: address } : await resolveAddress('-grpc-addr', address);
  const usesTls = isSocket ? hasOwnCa : /^https:/i.test(url);
  if (!usesTls) return { xdsAddress };
  if (!hasCa) throw new CommandFailure(`Envoy needs a CA to verify ${url}: set -grpc-ca-file or -grpc-ca-path`);
  return { xdsAddress, xdsTls: { caPem: readCaPem(caFile, caPath), serverName } };
}

async function askForGrpcUrl(client: LictorClient, hasCa: boolean, io: Io): Promise<string> {
  const self = await client.agent.self().catch((error: unknown) => {
    if (error instanceof ApiError && error.status === 403) return undefined;
    throw new CommandFailure(`Error looking up xDS port: ${describeError(error)}`);
  });
  if (self === undefined) {
    printError(io, `Warning: the token lacks agent:read to ask for the gRPC port, so Envoy uses ${DEFAULT_GRPC_ADDRESS}. Set -grpc-addr.`);
    return DEFAULT_GRPC_ADDRESS;
  }
  const { Plaintext = 0, TLS = 0 } = self.xDS?.Ports ?? {};
  if (TLS > 0 && (hasCa || Plaintext <= 0)) return `https://localhost:${TLS}`;
  if (Plaintext > 0) return `localhost:${Plaintext}`;
  throw new CommandFailure('Error looking up xDS port: agent has grpc disabled. Set ports.grpc or ports.grpc_tls in its configuration.');
}

/**
 * Resolves `host:port`, because Envoy's static addresses cannot be names. IPv4 is preferred, since an agent listens at 127.0.0.1 by
 * default.
 */
export async function resolveAddress(flag: string, text: string): Promise<HostPort> {
  const parsed = parseHostPort(text);
  if (!parsed?.host) throw new CommandFailure(`${flag} must have a host and a port, not ${JSON.stringify(text)}`);
  const address = preferIpv4(await withErrorPrefix(`Failed to resolve ${flag}`, () => resolveHost(parsed.host)));
  return { host: address, port: parsed.port };
}

export function readCaPem(caFile: string, caPath: string): string {
  return loadCas({ caFile, caPath }, systemClock.now()).pems.join('\n');
}

/**
 * Warns when the address of Envoy's admin interface is in use, as it is for the second Envoy of a machine. Envoy's own error does not name
 * the flag that helps. This is no failure, because a hot restart takes the port over and a custom bootstrap may use another one.
 */
export async function warnOfTakenAdminPort(address: HostPort, io: Io): Promise<void> {
  if (!(await isInUse(address))) return;
  const taken = joinHostPort(address.host, address.port);
  printError(io, `Warning: ${taken} is in use, so Envoy cannot open its admin interface there. Give each Envoy its own -admin-bind.`);
}

async function isInUse({ host, port }: HostPort): Promise<boolean> {
  const probe = createServer((socket) => socket.destroy()).listen(port, host);
  try {
    await once(probe, 'listening');
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
  }
  await once(probe.close(), 'close');
  return false;
}
