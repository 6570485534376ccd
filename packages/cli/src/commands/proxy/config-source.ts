import { type HostPort, joinHostPort, sleep, splitHostPort } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { isSameName } from '@lictor/protocol/internal';
import { type ConfigSource, DEFAULTS, parsePort, type PublicListenerConfig } from '@lictor/proxy/internal';
import { type LictorClient, TransportError } from '@lictor/sdk';
import { CommandFailure, describeError } from '../../framework/command.ts';
import { type Io, print } from '../../framework/io.ts';
import type { ProxyFlagValues } from './flags.ts';

const AGENT_RETRY_MS = 250;
/** The error codes of an agent that has not started: nothing listens at the address, or its name or socket does not exist. */
const MISSING_AGENT_CODES = new Set(['ECONNREFUSED', 'ENOENT', 'ENOTFOUND', 'EAI_AGAIN', 'EHOSTUNREACH']);

/** Chooses the source of the proxy's configuration, prints it in the banner, and waits for the agent. */
export async function configSource(values: ProxyFlagValues, client: LictorClient, io: Io): Promise<ConfigSource> {
  const proxyId = values['proxy-id'] || (io.env.CONNECT_PROXY_ID ?? '');
  const sidecarFor = values['sidecar-for'] || (io.env.CONNECT_SIDECAR_FOR ?? '');
  if (proxyId !== '') {
    printInfo(io, 'Configuration mode', 'Agent API');
    printInfo(io, 'Proxy ID', proxyId);
    await waitForAgent(client, io);
    return { kind: 'agent', proxyId };
  }
  if (sidecarFor !== '') {
    await waitForAgent(client, io);
    const found = await findSidecar(client, sidecarFor);
    printInfo(io, 'Configuration mode', 'Agent API');
    printInfo(io, 'Sidecar for ID', sidecarFor);
    printInfo(io, 'Proxy ID', found);
    return { kind: 'agent', proxyId: found };
  }
  if (values.service === '') throw new Error('-service or -proxy-id must be specified so that proxy can configure itself.');
  const source = flagsSource(values, io);
  await waitForAgent(client, io);
  return source;
}

/** The ID of the single proxy that is registered for a service instance. */
export async function findSidecar(client: LictorClient, sidecarFor: string): Promise<string> {
  const services = await client.agent.services().catch((cause: unknown) => {
    throw new Error(`Failed looking up sidecar proxy info for ${sidecarFor}: ${describeError(cause)}`, { cause });
  });
  const ids = Object.values(services)
    .filter(({ Kind, Proxy: proxy }) => Kind === 'connect-proxy' && isSameName(proxy?.DestinationServiceID ?? '', sidecarFor))
    .map(({ ID }) => ID);
  const [first] = ids;
  if (first === undefined) throw new Error(`No sidecar proxy registered for ${sidecarFor}`);
  if (ids.length > 1) {
    throw new Error(
      `More than one sidecar proxy registered for ${sidecarFor}.\n    Start proxy with -proxy-id and one of the following IDs: ${ids.join(', ')}`,
    );
  }
  return first;
}

/** Waits until the agent's address answers or a signal arrives, because a machine may start its sidecars before its agent. */
export async function waitForAgent(client: LictorClient, io: Io): Promise<void> {
  let hasAnnounced = false;
  while (!io.signal.aborted) {
    try {
      // This request needs no token.
      await client.status.leader();
      return;
    } catch (error) {
      if (!isAgentMissing(error)) return;
      if (!hasAnnounced) heading(io, `Waiting for the agent to start: ${describeError(error)}`);
      hasAnnounced = true;
      await sleep(systemClock, AGENT_RETRY_MS, io.signal).catch(() => undefined);
    }
  }
}

function isAgentMissing(error: unknown): boolean {
  if (!(error instanceof TransportError) || !(error.cause instanceof Error) || !('code' in error.cause)) return false;
  return MISSING_AGENT_CODES.has(String(error.cause.code));
}

function flagsSource(values: ProxyFlagValues, io: Io): ConfigSource {
  const { service } = values;
  printInfo(io, 'Configuration mode', 'Flags');
  printInfo(io, 'Service', service);
  const upstreams = [...values.upstream].sort(([a], [b]) => (a < b ? -1 : 1));
  const given = upstreams.map(([name, upstream]) => {
    // Consul prints the configured address, which is empty for the default.
    const host = upstream.host === DEFAULTS.upstreamHost ? '' : upstream.host;
    printInfo(io, 'Upstream', `${name} => ${joinHostPort(host, upstream.port)}`);
    return upstream;
  });
  const publicListener = values.listen === '' ? undefined : listenerFromFlags(values);
  printInfo(
    io,
    'Public listener',
    publicListener === undefined
      ? 'Disabled'
      : `${joinHostPort(parseHostPort(values.listen).host, publicListener.port)} => ${values['service-addr']}`,
  );
  const config = { service, upstreams: given, ...(publicListener !== undefined && { publicListener }) };
  if (!values.register) return { kind: 'static', config };
  if (publicListener === undefined)
    throw new CommandFailure('==> Failed initializing registration: -register may only be specified with -service and -listen');
  const id = values['register-id'] === '' ? `${service}-proxy` : `${service}-proxy-${values['register-id']}`;
  const { host, port } = parseHostPort(values.listen);
  return {
    kind: 'static',
    config,
    registration: { id, name: `${service}-proxy`, address: host, port, destination: service, checkId: `${id}-ttl` },
  };
}

function listenerFromFlags(values: ProxyFlagValues): PublicListenerConfig {
  const { host, port } = parseHostPort(values.listen);
  if (values['service-addr'] === '')
    throw new Error('-service-addr must be specified with -listen so the proxy knows the backend service address.');
  const application = parseHostPort(values['service-addr']);
  return {
    host: host || DEFAULTS.bindHost,
    port,
    applicationHost: application.host || DEFAULTS.applicationHost,
    applicationPort: application.port,
    localConnectTimeoutMs: DEFAULTS.localConnectTimeoutMs,
    handshakeTimeoutMs: DEFAULTS.handshakeTimeoutMs,
    maxConnections: DEFAULTS.maxConnections,
  };
}

export function parseHostPort(address: string): HostPort {
  const parts = splitHostPort(address);
  if (typeof parts === 'string') throw new Error(parts);
  return { host: parts.host, port: parsePort(parts.port) };
}

export function heading(io: Io, text: string): void {
  print(io, `==> ${text}`);
}

/** Prints a line of the banner, with the label right-aligned in 18 columns as in Consul. */
export function printInfo(io: Io, label: string, text: string): void {
  print(io, `    ${label.padStart(18)}: ${text}`);
}
