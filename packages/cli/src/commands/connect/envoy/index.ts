import type { LictorClient } from '@lictor/sdk';
import { buildBootstrap } from '@lictor/xds/internal';
import { CommandFailure, defineApiCommand } from '../../../framework/command.ts';
import { EXIT } from '../../../framework/exit-codes.ts';
import { type Io, print, printError } from '../../../framework/io.ts';
import { findSidecar, waitForAgent } from '../../proxy/config-source.ts';
import { gatewayKindOf, registerOrFindGateway } from '../gateway-registration.ts';
import { fetchProxy } from '../registered-proxy.ts';
import { resolveAddress, warnOfTakenAdminPort } from './addresses.ts';
import { checkEnvoyBinary, findEnvoyBinary, warnOfEnvoyVersion } from './binary.ts';
import { generalOptions, proxyOptions } from './bootstrap-options.ts';
import { envoyFlags, type EnvoyFlagValues } from './flags.ts';
import { execEnvoy } from './launch.ts';

export const command = defineApiCommand({
  synopsis: 'Run Envoy as a sidecar or gateway',
  usage: `
Usage: {program} connect envoy [options] [-- ENVOY OPTIONS]

  Writes the bootstrap of a sidecar or gateway, and replaces itself with Envoy.
  Envoy gets the rest of its configuration from the agent's gRPC port. The token
  (-token or CONSUL_HTTP_TOKEN) needs service:write.

      $ {program} connect envoy -sidecar-for web -- --log-level debug

      $ {program} connect envoy -gateway mesh -register -address 10.0.0.7:8443

      $ {program} connect envoy -sidecar-for web -bootstrap > bootstrap.json
`,
  flags: envoyFlags,
  run: async ({ flags: given, args, io, client }) => {
    const flags = completeFlags(given, io);
    const checksVersion = !flags['ignore-envoy-compatibility'];
    const statedVersion = flags['envoy-version'];
    if (checksVersion && statedVersion !== '') warnOfEnvoyVersion(statedVersion.replace(/^v/, ''), io);
    if (flags.bootstrap) {
      print(io, await prepareBootstrap(flags, client(), io));
      return EXIT.ok;
    }
    const binary = findEnvoyBinary(flags['envoy-binary'], io);
    if (checksVersion && statedVersion === '') await checkEnvoyBinary(binary, io);
    await waitForAgent(client(), io);
    const bootstrap = await prepareBootstrap(flags, client(), io);
    await warnOfTakenAdminPort(await resolveAddress('-admin-bind', flags['admin-bind']), io);
    return execEnvoy({ binary, args, bootstrap }, io);
  },
});

/** Fills empty flags from the environment, and validates them. @throws CommandFailure when the flags do not name a proxy */
function completeFlags(given: EnvoyFlagValues, { env }: Io): EnvoyFlagValues {
  if (given['mesh-gateway'] && given.gateway !== '') {
    throw new CommandFailure('The mesh-gateway flag is deprecated and cannot be used alongside the gateway flag');
  }
  const flags = {
    ...given,
    gateway: given['mesh-gateway'] ? 'mesh' : given.gateway,
    'proxy-id': given['proxy-id'] || (env.CONNECT_PROXY_ID ?? ''),
    'sidecar-for': given['sidecar-for'] || (env.CONNECT_SIDECAR_FOR ?? ''),
  };
  const isGateway = gatewayKindOf(flags) !== undefined;
  if (flags['node-name'] !== '' && flags['proxy-id'] === '') throw new CommandFailure("'-node-name' requires '-proxy-id'");
  if (!isGateway && flags['proxy-id'] === '' && flags['sidecar-for'] === '') {
    throw new CommandFailure('No proxy ID specified. One of -proxy-id, -sidecar-for, or -gateway is required');
  }
  if (flags.register && flags['node-name'] !== '') throw new CommandFailure("'-register' cannot be used with '-node-name'");
  if (flags.register && !isGateway) throw new CommandFailure('Auto-Registration can only be used for gateways');
  return flags;
}

async function prepareBootstrap(flags: EnvoyFlagValues, client: LictorClient, io: Io): Promise<string> {
  const logStep = (text: string): void => {
    if (flags['enable-config-gen-logging']) printError(io, `[DEBUG] ${text}`);
  };
  // The general options are validated first, so that a mistake in the flags leaves no gateway registered.
  const general = await generalOptions(flags, client, io);
  logStep(`The gRPC address is ${JSON.stringify(general.xdsAddress)}, ${general.xdsTls === undefined ? 'without' : 'with'} TLS`);
  const kind = gatewayKindOf(flags);
  const proxyId =
    kind === undefined
      ? flags['proxy-id'] || (await findSidecar(client, flags['sidecar-for']))
      : await registerOrFindGateway(client, kind, flags);
  logStep(`The proxy's ID is ${proxyId}`);
  const proxy = await fetchProxy(client, proxyId, flags['node-name']);
  logStep(`Its config has these keys: ${Object.keys(proxy.Proxy?.Config ?? {}).join(', ')}`);
  if (flags.register && !flags.bootstrap) print(io, `Registered service: ${proxy.Service}`);
  return buildBootstrap({ ...general, ...proxyOptions(flags, proxy) });
}
