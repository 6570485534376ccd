import { Resolver } from 'node:dns/promises';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startEmbeddedAgent } from '@lictor/agent/internal';
import { freePorts } from '../support/process.ts';

const TYPES = ['A', 'AAAA', 'SRV', 'TXT', 'NS', 'SOA', 'PTR'] as const;
/** One name of each form. */
const NAMES = [
  'consul',
  'ns.consul',
  'n1.node.consul',
  'n1.node.dc1.consul',
  'web.service.consul',
  'web.service.dc1.consul',
  'web.service.dc1.dc.consul',
  'v1.web.service.consul',
  '_web._tcp.consul',
  '_web._tcp.service.consul',
  '_web._v1.service.consul',
  '_web._v1.service.dc1.consul',
  'web.connect.consul',
  'web.ingress.consul',
  'web.virtual.consul',
  'near-web.query.consul',
  'near-web.query.dc1.consul',
  '_near-web._tcp.query.consul',
  '0a000001.addr.consul',
  '20010db8000000000000000000000001.addr.consul',
  '1.0.0.10.in-addr.arpa',
  '2.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa',
];

const ADDRESSES = { lan_ipv4: '10.0.0.1', lan_ipv6: '2001:db8::1' };
const NODE = { Node: 'n1', Address: '10.0.0.1', TaggedAddresses: ADDRESSES, NodeMeta: { rack: 'a' } };
const CATALOG: readonly (readonly [path: string, body: object])[] = [
  ['/v1/catalog/register', { Node: 'n2', Address: '2001:db8::2' }],
  ['/v1/catalog/register', { ...NODE, Service: { Service: 'web', Port: 80, Tags: ['v1'] } }],
  [
    '/v1/catalog/register',
    { ...NODE, Service: { Service: 'web-proxy', Kind: 'connect-proxy', Port: 81, Proxy: { DestinationServiceName: 'web' } } },
  ],
  ['/v1/catalog/register', { ...NODE, Service: { Service: 'gateway', Kind: 'ingress-gateway', Port: 82 } }],
  ['/v1/config', { Kind: 'ingress-gateway', Name: 'gateway', Listeners: [{ Port: 8080, Protocol: 'tcp', Services: [{ Name: 'web' }] }] }],
  ['/v1/query', { Name: 'near-web', Service: { Service: 'web' } }],
];

/** Returns the questions that a server answers with records, such as `web.service.consul SRV`. */
export async function dnsEntries(): Promise<string[]> {
  const dataDir = mkdtempSync(join(tmpdir(), 'lictor-surface-'));
  const [http = 0, dns = 0, server = 0, serf = 0] = await freePorts(4);
  const agent = await startEmbeddedAgent({
    hcl: [
      `server = true bootstrap = true node_name = "s1" data_dir = ${JSON.stringify(join(dataDir, 'data'))}
       bind_addr = "127.0.0.1" client_addr = "127.0.0.1" disable_keyring_file = true connect { enabled = true }
       ports { http = ${http} dns = ${dns} server = ${server} serf_lan = ${serf} serf_wan = -1 grpc = -1 grpc_tls = -1 }`,
    ],
  });
  try {
    for (const [path, body] of CATALOG) {
      const method = path === '/v1/query' ? 'POST' : 'PUT';
      const response = await fetch(agent.httpAddress + path, { method, body: JSON.stringify(body) });
      if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
    }
    const resolver = new Resolver();
    resolver.setServers([`127.0.0.1:${dns}`]);
    const entries: string[] = [];
    for (const name of NAMES) for (const type of TYPES) if (await isAnswered(resolver, name, type)) entries.push(`${name} ${type}`);
    return entries;
  } finally {
    await agent.stop();
    rmSync(dataDir, { recursive: true, force: true });
  }
}

async function isAnswered(resolver: Resolver, name: string, type: (typeof TYPES)[number]): Promise<boolean> {
  try {
    await resolver.resolve(name, type);
    return true;
  } catch (error) {
    if (error instanceof Error && 'code' in error && (error.code === 'ENODATA' || error.code === 'ENOTFOUND')) return false;
    throw error;
  }
}
