import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { resourcesIn, SimulatedProxy } from '@lictor/bench';
import type { ProxyReport, ProxySnapshot } from '@lictor/protocol/internal';
import type { ResourceKind, Resources } from '@lictor/xds/internal';
import {
  printResources,
  printSnapshot,
  readFile,
  readGolden,
  readScenario,
  type Scenario,
  SCENARIO_NAMES,
  writeFile,
  writeGolden,
} from '@lictor/xds/internal/testing';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts, run, until } from '../support/process.ts';
import { startDatacenters } from '../traffic/support/datacenters.ts';
import { ENVOY, type TestMesh } from '../traffic/support/mesh.ts';
import { exportsTo, peerMeshes, startPeerable } from './support/peered-meshes.ts';
import { type SnapshotAgent, startSnapshotAgent } from './support/snapshot-agent.ts';
import { staticConfig } from './support/static-config.ts';

/** Writes the snapshots and the golden files, from which packages/xds/src/resources/golden.test.ts works without agents and Envoy. */
const IS_REWRITE = process.env['LICTOR_REWRITE'] === '1';

let mesh: TestMesh;
let other: TestMesh;
let snapshots: SnapshotAgent;

describe.skipIf(ENVOY === undefined)(
  'agents make the stored snapshots and resources, and real Envoy accepts these in a file and over ADS',
  () => {
    beforeAll(async () => {
      [mesh, other] = await startDatacenters('Envoy');
      snapshots = await startSnapshotAgent(mesh.agent);
      const leaf = await mesh.agent.json<ProxySnapshot['Leaf']>('/v1/agent/connect/ca/leaf/files');
      const { Roots } = await mesh.agent.json<ProxySnapshot['Roots']>('/v1/agent/connect/ca/roots');
      const files = { ca: Roots[0]?.RootCert, cert: leaf.CertPEM, key: leaf.PrivateKeyPEM };
      for (const [name, pem = ''] of Object.entries(files)) writeFileSync(join(mesh.agent.folder, `${name}.pem`), pem);
    });
    afterAll(() => Promise.all([snapshots.stop(), mesh.stop(), other.stop()]));

    it.each(SCENARIO_NAMES)('%s', async (name) => {
      const place = { ports: await freePorts(10), folder: mesh.agent.folder };
      const scenario = readScenario(name, place);
      const placeholders = { ...place, peerClusterId: scenario.hasPeer === true ? await addPeer() : undefined };
      await setUp(name, scenario);
      const envoy = await mesh.run(name);
      onTestFinished(async () => void (await envoy.stop('SIGKILL')));

      const printed = async () => printResources(await resourcesOf(name), placeholders);
      if (IS_REWRITE) writeGolden(name, await printed());
      await expect.poll(printed).toEqual(readGolden(name));
      const snapshot = async () => printSnapshot(await snapshots.of(name), placeholders);
      if (IS_REWRITE) writeFile(name, 'snapshot.yaml', await snapshot());
      await expect.poll(snapshot).toBe(readFile(name, 'snapshot.yaml'));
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
  },
);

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

/** Returns the UUID in the peer's trust domain. */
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
  return (await east.agent.json<ProxySnapshot['Roots']>('/v1/agent/connect/ca/roots')).TrustDomain.replace('.consul', '');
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
    secrets: all('secrets'),
    clusters: all('clusters'),
    endpoints: all('endpoints'),
    listeners: all('listeners'),
    routes: all('routes'),
    filters: all('filters'),
    warnings: Warnings,
  };
}
