import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { type HostPort, parseHostPort, sleep } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { DEFAULT_OUTBOUND_PORT, OpaqueConfig } from '@lictor/mesh/internal';
import type { LictorClient } from '@lictor/sdk';
import { startChild } from '../../../framework/child-process.ts';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../../framework/command.ts';
import { booleanFlag, listFlag, portFlag, stringFlag } from '../../../framework/flags.ts';
import { tenancyFlags } from '../../../framework/http-flags.ts';
import { type Io, print } from '../../../framework/io.ts';
import { fetchProxy } from '../registered-proxy.ts';
import { type Redirection, redirectionScript } from './rules.ts';

type ProxyPorts = Pick<Redirection, 'inboundPort' | 'outboundPort' | 'excludedInboundPorts'>;

const redirectFlags = {
  'proxy-uid': stringFlag('Set the user that the proxy runs as. Its connections are not redirected. Required.', '', 'number'),
  'proxy-id': stringFlag('Take the ports from the proxy that is registered with this ID.', '', 'id'),
  'node-name': stringFlag('Find -proxy-id on this node of the catalog instead of at the agent.', '', 'name'),
  'proxy-inbound-port': portFlag('Redirect inbound connections to this port. Required without -proxy-id.'),
  'proxy-outbound-port': portFlag('Redirect outbound connections to this port. Default: 15001.'),
  'exclude-inbound-port': listFlag('Do not redirect inbound connections to this port or range. May be given more than once.', 'port'),
  'exclude-outbound-port': listFlag('Do not redirect outbound connections to this port or range. May be given more than once.', 'port'),
  'exclude-outbound-cidr': listFlag(
    'Do not redirect outbound connections to this address or network. May be given more than once.',
    'cidr',
  ),
  'exclude-uid': listFlag('Do not redirect outbound connections from this user. May be given more than once.', 'number'),
  'consul-dns-ip': stringFlag('Send DNS queries to this address.', '', 'ip'),
  'consul-dns-port': portFlag('Send only the DNS queries for -consul-dns-ip, by default 127.0.0.1, to this port of it.'),
  'all-dns': booleanFlag("With -consul-dns-port, also send the queries for other addresses there, except those of the proxy's user."),
  'wait-for-dataplane': stringFlag('Apply the rules when the dataplane with this -probe-bind-addr is ready.', '', 'host:port'),
  netns: stringFlag('Apply the rules in the network namespace with this path. Requires nsenter.', '', 'path'),
  'dry-run': booleanFlag('Print the rules instead of applying them.'),
  ...tenancyFlags,
} as const;

/** The dataplane opens its port a moment after its start, and every pause here delays the pod. */
const RETRY_MS = 25;
const RETRY_LATER_MS = 500;
const EARLY_ATTEMPTS = 200;

export const command = defineApiCommand({
  usage: `
Usage: {program} connect redirect-traffic [options]

  Installs nftables rules that send the inbound and outbound TCP connections of a
  network namespace to its sidecar. It needs the program nft and CAP_NET_ADMIN.
  A second run replaces the rules of the first.

      $ {program} connect redirect-traffic -proxy-uid 1234 -proxy-id web-sidecar-proxy

      $ {program} connect redirect-traffic -proxy-uid 1234 -proxy-inbound-port 20000

  See docs/reference/transparent-proxy.md.
`,
  flags: redirectFlags,
  // In a pod this is process 1, which a signal without a handler does not end.
  handlesSignals: true,
  run: async ({ flags, args, io, client }) => {
    const { 'proxy-id': proxyId, 'proxy-inbound-port': inboundPort } = flags;
    const outboundPort = flags['proxy-outbound-port'] || DEFAULT_OUTBOUND_PORT;
    // Flags after an argument are not parsed, and an exclusion that is lost in this way can lock the operator out of the machine.
    if (args.length > 0) throw new CommandFailure('Should have no non-flag arguments.');
    if (flags['proxy-uid'] === '') throw new CommandFailure('-proxy-uid is required');
    if (proxyId === '' && inboundPort === 0) throw new CommandFailure('either -proxy-id or -proxy-inbound-port are required');
    if (proxyId !== '' && (inboundPort !== 0 || outboundPort !== DEFAULT_OUTBOUND_PORT)) {
      throw new CommandFailure('-proxy-inbound-port or -proxy-outbound-port cannot be provided together with -proxy-id');
    }
    if (flags['all-dns'] && flags['consul-dns-port'] === 0) throw new CommandFailure('-all-dns requires -consul-dns-port');
    const ports =
      proxyId === '' ? { inboundPort, outboundPort, excludedInboundPorts: [] } : await fetchPorts(client(), proxyId, flags['node-name']);
    const script = redirectionScript({
      ...ports,
      excludedInboundPorts: [...ports.excludedInboundPorts, ...flags['exclude-inbound-port']],
      excludedOutboundPorts: flags['exclude-outbound-port'],
      excludedNetworks: flags['exclude-outbound-cidr'],
      proxyUser: flags['proxy-uid'],
      excludedUsers: flags['exclude-uid'],
      dnsAddress: flags['consul-dns-ip'],
      dnsPort: flags['consul-dns-port'],
      takesAllDns: flags['all-dns'],
    });
    if (flags['wait-for-dataplane'] !== '') await waitFor(flags['wait-for-dataplane'], io);
    if (flags['dry-run']) io.stdout.write(script);
    else await withErrorPrefix('Error setting up traffic redirection rules', () => applyScript(script, flags.netns, io));
  },
});

/**
 * Reads the ports of a registered proxy. Those for metrics, exposed paths and exposed checks are excluded from the redirection, because
 * they must stay reachable without TLS.
 */
async function fetchPorts(client: LictorClient, proxyId: string, nodeName: string): Promise<ProxyPorts> {
  const { Port, Proxy: proxy } = await fetchProxy(client, proxyId, nodeName);
  const config = new OpaqueConfig(proxy?.Config, (problem) => {
    throw new CommandFailure(`failed parsing Proxy.Config: ${problem}`);
  });
  const checks = proxy?.Expose?.Checks && nodeName === '' ? Object.values(await client.agent.checks()) : [];
  const open = [
    ...['envoy_prometheus_bind_addr', 'envoy_stats_bind_addr'].map((key) => parseHostPort(config.text(key) ?? '')?.port),
    ...(proxy?.Expose?.Paths ?? []).map(({ ListenerPort }) => ListenerPort),
    ...checks.filter(({ ServiceID }) => ServiceID === proxy?.DestinationServiceID).map(({ ExposedPort }) => ExposedPort),
  ];
  return {
    inboundPort: config.count('bind_port') || Port,
    outboundPort: proxy?.TransparentProxy?.OutboundListenerPort || DEFAULT_OUTBOUND_PORT,
    excludedInboundPorts: open.filter(Boolean).map(String),
  };
}

async function waitFor(text: string, io: Io): Promise<void> {
  const address = parseHostPort(text);
  if (address === undefined) throw new CommandFailure(`-wait-for-dataplane needs HOST:PORT, not ${JSON.stringify(text)}`);
  io.stderr.write("Waiting until the dataplane is ready. The dataplane's log says what it waits for.\n");
  await withErrorPrefix('The rules were not applied', () => waitForDataplane(address, io.signal));
}

async function applyScript(script: string, namespace: string, io: Io): Promise<void> {
  const enter = namespace === '' ? [] : ['nsenter', `--net=${namespace}`, '--'];
  // The script is an argument, because nft cannot open the socket that Node gives a child as its standard input.
  const child = await startChild([...enter, 'nft', script], io, { shell: false, env: {} });
  const failure = await child.ended;
  if (failure !== undefined) throw new Error(`nft: ${failure}`);
  print(io, 'Successfully applied traffic redirection rules');
}

/** Resolves when the dataplane at the address says that its proxies listen. It has no time limit, and rejects when the signal aborts. */
async function waitForDataplane(address: HostPort, signal: AbortSignal): Promise<void> {
  for (let attempt = 1; !(await hasStarted(address, signal)); attempt++) {
    await sleep(systemClock, attempt < EARLY_ATTEMPTS ? RETRY_MS : RETRY_LATER_MS, signal);
  }
}

async function hasStarted(address: HostPort, signal: AbortSignal): Promise<boolean> {
  try {
    const request = get({ ...address, path: '/startup', agent: false, signal });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    request.on('error', () => undefined).destroy();
    return response.statusCode === 200;
  } catch {
    return false;
  }
}
