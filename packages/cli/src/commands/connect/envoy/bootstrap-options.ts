import type { HostPort } from '@lictor/base';
import { Secret } from '@lictor/protocol/internal';
import type { AgentService, LictorClient } from '@lictor/sdk';
import { accessLogsOf, type BootstrapOptions, type PrometheusOptions } from '@lictor/xds/internal';
import { CommandFailure } from '../../../framework/command.ts';
import { clientConfig } from '../../../framework/http-flags.ts';
import type { Io } from '../../../framework/io.ts';
import { findXdsServer, readCaPem, resolveAddress } from './addresses.ts';
import type { EnvoyFlagValues } from './flags.ts';

type ProxyOptions = Pick<BootstrapOptions, 'proxyId' | 'service' | 'datacenter' | 'config' | 'readyAddress' | 'adminAccessLogs'>;

/** The options that do not depend on the proxy's registration. */
export async function generalOptions(
  flags: EnvoyFlagValues,
  client: LictorClient,
  io: Io,
): Promise<Omit<BootstrapOptions, keyof ProxyOptions>> {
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

export function proxyOptions(flags: EnvoyFlagValues, proxy: AgentService): ProxyOptions {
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
