import { joinHostPort } from '@lictor/base';
import type { ListenAddress, RuntimeConfig } from '@lictor/config/internal';
import { API_VERSION, LICTOR_VERSION } from '@lictor/protocol/internal';
import { reachableHost } from './own-api.ts';

/** The banner's number for a port on which nothing listens. */
const OFF = -1;

/** Formats the lines that the agent prints before its log. The labels are Consul's, because scripts search for them. */
export function formatBanner(config: RuntimeConfig, isGossipEncrypted: boolean): string {
  const { ports } = config;
  const segment = config.server ? '<all>' : '';
  const uiUrl = formatUiUrl(config);
  const rows: readonly (readonly [string, string])[] = [
    ['Lictor', `'${LICTOR_VERSION}'`],
    ['Version', `'${API_VERSION}' (of Consul's API)`],
    ['Node ID', `'${config.nodeId}'`],
    ['Node name', `'${config.nodeName}'`],
    ['Datacenter', `'${config.datacenter}' (Segment: '${segment}')`],
    ['Server', `${config.server} (Bootstrap: ${config.bootstrap})`],
    [
      'Client Addr',
      `[${config.clientAddresses.join(' ')}] (HTTP: ${ports.http}, HTTPS: ${ports.https}, gRPC: ${ports.grpc}, gRPC-TLS: ${ports.grpcTls}, DNS: ${ports.dns})`,
    ],
    ['Cluster Addr', `${config.advertiseAddress} (LAN: ${ports.serfLan}, WAN: ${config.gossip.wan === null ? OFF : ports.serfWan})`],
    ...(uiUrl === undefined ? [] : [['Web UI', uiUrl] as const]),
    ['Gossip Encryption', String(isGossipEncrypted)],
    ['Auto-Encrypt-TLS', String(config.autoEncrypt.tls || config.autoEncrypt.allowTls)],
    ['ACL Enabled', String(config.aclEnabled)],
    ['ACL Default Policy', config.aclDefaultPolicy + (config.aclOptions.isLogOnly ? ' (log only: not enforced)' : '')],
    ['HTTPS TLS', `Verify Incoming: ${config.http.verifyIncoming}, Verify Outgoing: false, Min Version: ${formatVersion(config.http)}`],
    ['gRPC TLS', `Verify Incoming: ${config.grpc.tls.verifyIncoming}, Min Version: ${formatVersion(config.grpc.tls)}`],
    ['Internal RPC TLS', formatRpcTls(config.internalRpcTls)],
  ];
  const width = Math.max(...rows.map(([label]) => label.length));
  const lines = rows.map(([label, value]) => `    ${label.padStart(width)}: ${value}`);
  return ['==> Starting Consul agent...', ...lines, '', '==> Log data will now stream in as it occurs:', ''].join('\n');
}

/** Returns undefined when the UI is off, or when the API listens only on Unix sockets, which a browser cannot open. */
function formatUiUrl({ ui, httpListen, httpsListen }: RuntimeConfig): string | undefined {
  if (!ui.enabled) return undefined;
  const urlsOf = (scheme: string, addresses: readonly ListenAddress[]): string[] =>
    addresses.flatMap((at) => ('host' in at ? `${scheme}://${joinHostPort(reachableHost(at.host), at.port)}${ui.contentPath}` : []));
  return [...urlsOf('http', httpListen), ...urlsOf('https', httpsListen)][0];
}

function formatRpcTls({ verifyIncoming, verifyOutgoing, verifyServerHostname, minVersion }: RuntimeConfig['internalRpcTls']): string {
  const hostname = `(Verify Hostname: ${verifyServerHostname})`;
  return `Verify Incoming: ${verifyIncoming}, Verify Outgoing: ${verifyOutgoing} ${hostname}, Min Version: ${formatVersion({ minVersion })}`;
}

function formatVersion({ minVersion }: Pick<RuntimeConfig['http'], 'minVersion'>): string {
  return minVersion.replace('.', '_');
}
