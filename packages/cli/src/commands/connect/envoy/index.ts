import type { HostPort } from '@lictor/base';
import { Secret } from '@lictor/protocol/internal';
import type { AgentService, LictorClient } from '@lictor/sdk';
import { accessLogsOf, type BootstrapOptions, buildBootstrap, type PrometheusOptions } from '@lictor/xds/internal';
import { CommandFailure, defineApiCommand, EXIT } from '../../../framework/command.ts';
import { clientConfig } from '../../../framework/http-flags.ts';
import { type Io, print, printError } from '../../../framework/io.ts';
import { findSidecar, waitForAgent } from '../../proxy/config-source.ts';
import { gatewayKindOf, registerOrFindGateway } from '../gateway-registration.ts';
import { fetchProxy } from '../registered-proxy.ts';
import { findXdsServer, readCaPem, resolveAddress, warnOfTakenAdminPort } from './addresses.ts';
import { envoyFlags, type EnvoyFlagValues } from './flags.ts';
import { checkEnvoyBinary, execEnvoy, findEnvoyBinary, warnOfEnvoyVersion } from './launch.ts';

type ProxyOptions = Pick<BootstrapOptions, 'proxyId' | 'service' | 'datacenter' | 'config' | 'readyAddress' | 'adminAccessLogs'>;

export const command = defineApiCommand({
  usage: `
Usage: {program} connect envoy [options] [-- ENVOY OPTIONS]

  Writes the bootstrap of a sidecar or gateway, and replaces itself with Envoy.
  Envoy gets the rest of its configuration from the agent's gRPC port. The token
  (-token or CONSUL_HTTP_TOKEN) needs service:write.

      $ {program} connect envoy -sidecar-for web -- --log-level debug

      $ {program} connect envoy -gateway mesh -register -address 10.0.0.7:8443

      $ {program} connect envoy -sidecar-for web -bootstrap > bootstrap.json

  See docs/reference/envoy-bootstrap.md.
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

/** The options that do not depend on the proxy's registration. */
async function generalOptions(flags: EnvoyFlagValues, client: LictorClient, io: Io): Promise<Omit<BootstrapOptions, keyof ProxyOptions>> {
  const { token } = clientConfig(flags, io);
  return {
    nodeName: flags['node-name'],
    token: typeof token === 'string' ? new Secret(token) : token,
    prometheus: { scrapePath: flags['prometheus-scrape-path'], backendPort: flags['prometheus-backend-port'], tls: prometheusTls(flags) },
    adminAddress: await resolveAddress('-admin-bind', flags['admin-bind']),
    adminAccessLogPath: flags['admin-access-log-path'],
    ...(await findXdsServer(flags, client, io)),
    omitsDeprecatedTags: flags['omit-deprecated-tags'],
    environment: io.env,
  };
}

function proxyOptions(flags: EnvoyFlagValues, proxy: AgentService): ProxyOptions {
  return {
    proxyId: proxy.ID,
    service: proxy.Proxy?.DestinationServiceName || proxy.Service,
    datacenter: proxy.Datacenter ?? '',
    config: flags['no-central-config'] ? {} : (proxy.Proxy?.Config ?? {}),
    readyAddress: readyAddress(flags, proxy),
    adminAccessLogs: accessLogsOf(proxy.Proxy?.AccessLogs),
  };
}

function readyAddress(flags: EnvoyFlagValues, { Kind }: AgentService): HostPort | undefined {
  const { 'envoy-ready-bind-address': host, 'envoy-ready-bind-port': port, address } = flags;
  if (host !== '' && port !== 0) return { host, port };
  // An ingress gateway's health check connects to its registered address, where only this readiness listener can answer.
  const isIngress = flags['node-name'] === '' ? flags.gateway === 'ingress' : Kind === 'ingress-gateway';
  return isIngress ? { host: address.Address || '127.0.0.1', port: address.Port } : undefined;
}

function prometheusTls(flags: EnvoyFlagValues): PrometheusOptions['tls'] {
  const {
    'prometheus-cert-file': certFile,
    'prometheus-key-file': keyFile,
    'prometheus-ca-file': caFile,
    'prometheus-ca-path': caPath,
  } = flags;
  const parts = [certFile, keyFile, caFile || caPath];
  if (parts.every((part) => part === '')) return undefined;
  if (parts.includes('')) {
    throw new CommandFailure(
      'TLS for Prometheus needs -prometheus-cert-file, -prometheus-key-file, and -prometheus-ca-file or -prometheus-ca-path',
    );
  }
  return { certFile, keyFile, caPem: readCaPem(caFile, caPath) };
}
