import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import type { ProxyReport, ProxySnapshot } from '../../packages/protocol/src/index.ts';
import { RESOURCE_TYPES, type ResourceKind, type Resources } from '../../packages/xds/src/index.ts';
import { freePorts, run, until } from '../support/process.ts';
import { ENVOY, type TestMesh } from '../traffic/support/mesh.ts';
import { startDatacenters } from '../traffic/support/datacenters.ts';
import { exportsTo, peerMeshes, startPeerable } from './support/peered-meshes.ts';
import { resourcesIn, SimulatedProxy } from './support/simulated-proxy.ts';
import { staticConfig } from './support/static-config.ts';

/**
 * The file `scenario.yaml` of a folder in testdata/scenarios. Beside it stands one golden file for each type of resource, which `LICTOR_REWRITE=1`
 * writes. In both, `$PORT0` to `$PORT9` stand for free ports and `$DIR` for a folder with ca.pem, cert.pem and key.pem.
 */
interface Scenario {
  /** The registration of the proxy or gateway. */
  readonly proxy: object;
  readonly entries?: readonly { readonly Kind: string; readonly Name?: string }[];
  /** Instances for the catalog. `Datacenter` may be dc2. */
  readonly instances?: readonly { readonly Datacenter?: string }[];
  readonly queries?: readonly object[];
  /** The peer `east` exists, and exports `db` by TCP and `api` by HTTP. */
  readonly hasPeer?: boolean;
  readonly warnings?: readonly string[];
}

const FOLDER = join(import.meta.dirname, 'testdata/scenarios');
const KINDS = Object.keys(RESOURCE_TYPES) as ResourceKind[];

let mesh: TestMesh;
let other: TestMesh;

describe.skipIf(ENVOY === undefined)('resources equal their golden files, and real Envoy accepts them in a file and over ADS', () => {
  beforeAll(async () => {
    [mesh, other] = await startDatacenters('Envoy');
    const leaf = await mesh.agent.json<ProxySnapshot['Leaf']>('/v1/agent/connect/ca/leaf/files');
    const { Roots } = await mesh.agent.json<ProxySnapshot['Roots']>('/v1/agent/connect/ca/roots');
    const files = { ca: Roots[0]?.RootCert, cert: leaf.CertPEM, key: leaf.PrivateKeyPEM };
    for (const [name, pem = ''] of Object.entries(files)) writeFileSync(join(mesh.agent.folder, `${name}.pem`), pem);
  });
  afterAll(() => Promise.all([mesh.stop(), other.stop()]));

  it.each(readdirSync(FOLDER))('%s', async (name) => {
    const ports = await freePorts(10);
    const text = readFileSync(join(FOLDER, name, 'scenario.yaml'), 'utf8').replaceAll('$DIR', mesh.agent.folder);
    const scenario = parse(text.replace(/\$PORT(\d)/g, (_all, at: number) => String(ports[at]))) as Scenario;
    const peerDomain = scenario.hasPeer === true ? await addPeer() : undefined;
    await setUp(name, scenario);
    const envoy = await mesh.run(name);
    onTestFinished(async () => void (await envoy.stop('SIGKILL')));

    const printed = async () => print(await resourcesOf(name), ports, peerDomain);
    if (process.env['LICTOR_REWRITE'] === '1') writeGolden(name, await printed());
    await expect.poll(printed).toEqual(readGolden(name));
    const resources = await resourcesOf(name);
    expect(resources.warnings).toEqual(scenario.warnings ?? []);

    const file = join(mesh.agent.folder, 'static.json');
    writeFileSync(file, staticConfig(resources));
    const validated = await run(ENVOY ?? '', ['--mode', 'validate', '--log-level', 'error', '-c', file]);
    expect(validated.code, validated.stderr).toBe(0);

    await expect.poll(() => mesh.admin(name, '/stats?filter=total_listeners_active')).toContain(`: ${resources.listeners.length}\n`);
    const troubles = await mesh.admin(name, '/stats?filter=(update_rejected|init_fetch_timeout|listener_create_failure)$');
    expect(troubles, envoy.output.slice(-3000)).not.toMatch(/: [1-9]/);
    expect(envoy.output.match(/Using deprecated option \S+/g)).toBeNull();
  });
});

async function setUp(name: string, { proxy, entries = [], instances = [], queries = [] }: Scenario): Promise<void> {
  for (const entry of entries) {
    await mesh.write(entry);
    // These hooks run in reverse, so no entry is removed while another needs it.
    onTestFinished(() => mesh.remove(entry.Kind, entry.Name ?? 'mesh'));
  }
  for (const [at, { Datacenter, ...Service }] of instances.entries()) {
    const node = { Datacenter, Node: `node-${at}` };
    await mesh.put('/v1/catalog/register', { ...node, Address: `127.0.1.${at + 1}`, Service: { Port: 1, ...Service } });
    onTestFinished(() => mesh.put('/v1/catalog/deregister', node));
  }
  for (const query of queries) await mesh.agent.json('/v1/query', { method: 'POST', body: JSON.stringify(query) });
  await mesh.put('/v1/agent/service/register', { ID: name, Name: name, Address: '127.0.0.1', ...proxy });
  onTestFinished(() => mesh.put(`/v1/agent/service/deregister/${name}`));
}

/** Returns its trust domain. */
async function addPeer(): Promise<string> {
  const east = await startPeerable('Envoy', 'east');
  onTestFinished(async () => {
    await mesh.agent.json('/v1/peering/east', { method: 'DELETE' });
    await until(async () => (await mesh.agent.json<object[]>('/v1/peerings')).length === 0, 'the peering is gone');
    await east.stop();
  });
  const instances = [
    { Service: 'gateway', Kind: 'mesh-gateway' },
    ...['api', 'db'].map((Service) => ({ Service, Connect: { Native: true } })),
  ];
  for (const each of instances) await east.put('/v1/catalog/register', { Node: 'n', Address: '127.0.2.1', Service: { Port: 1, ...each } });
  await east.write({ Kind: 'service-defaults', Name: 'api', Protocol: 'http' }, exportsTo('west', 'api', 'db'));
  await peerMeshes([east, 'west'], [mesh, 'east']);
  await until(async () => (await mesh.agent.json<object[]>('/v1/health/connect/db?peer=east')).length > 0, 'the services are imported');
  return (await east.agent.json<ProxySnapshot['Roots']>('/v1/agent/connect/ca/roots')).TrustDomain;
}

/** What the agent sends to a second proxy with this ID. */
async function resourcesOf(id: string): Promise<Resources> {
  const reports = async () => (await mesh.agent.json<ProxyReport[]>('/v1/agent/lictor/proxies')).filter(({ ProxyID }) => ProxyID === id);
  await until(async () => (await reports()).length === 1, 'only Envoy is connected');
  const responses: Buffer[] = [];
  const proxy = new SimulatedProxy(mesh.agent.ports.grpc, { id, onResponse: (bytes) => responses.push(bytes) });
  const { Warnings } = await until(async () => (await reports()).slice(1).find(({ State }) => State === 'current')).finally(() =>
    proxy.close(),
  );
  const all = <Kind extends ResourceKind>(kind: Kind) => resourcesIn(responses, kind);
  return {
    // Clusters and listeners ask for theirs in either order.
    secrets: all('secrets').sort(({ name: a = '' }, { name: b = '' }) => a.localeCompare(b)),
    clusters: all('clusters'),
    endpoints: all('endpoints'),
    listeners: all('listeners'),
    routes: all('routes'),
    filters: all('filters'),
    warnings: Warnings,
  };
}

/** The files by name, without what differs from run to run. */
function print(resources: Resources, ports: readonly number[], peerDomain = 'PEER.consul'): Record<string, string> {
  const virtualIps = new Set<string>();
  const files = KINDS.filter((kind) => (resources[kind] ?? []).length > 0).map((kind) => {
    const json = JSON.stringify(resources[kind])
      .replace(/"-----BEGIN ([A-Z ]+)-----[^"]*"/g, '"($1)"')
      .replaceAll(peerDomain.replace('.consul', ''), 'PEER')
      .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, 'CLUSTER')
      .replace(/\b240\.0\.0\.\d+/g, (address) => `VIRTUAL_IP${[...virtualIps.add(address)].indexOf(address)}`)
      .replaceAll(mesh.agent.folder, '$DIR');
    const text = stringify(JSON.parse(json), { lineWidth: 0, indentSeq: false });
    const port = new RegExp(`(?<=port_value: |[\\w\\]][:_]|name: ")(${ports.join('|')})\\b`, 'g');
    return [`${kind}.yaml`, text.replace(port, (digits) => `$PORT${ports.indexOf(Number(digits))}`)];
  });
  return Object.fromEntries(files) as Record<string, string>;
}

function readGolden(name: string): Record<string, string> {
  const files = readdirSync(join(FOLDER, name)).filter((file) => file !== 'scenario.yaml');
  return Object.fromEntries(files.map((file) => [file, readFileSync(join(FOLDER, name, file), 'utf8')]));
}

function writeGolden(name: string, files: Record<string, string>): void {
  for (const file of Object.keys(readGolden(name))) rmSync(join(FOLDER, name, file));
  for (const [file, text] of Object.entries(files)) writeFileSync(join(FOLDER, name, file), text);
}
