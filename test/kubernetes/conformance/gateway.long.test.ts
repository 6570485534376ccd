// Runs the conformance suite of the Gateway API against the chart. Go builds the suite and its echo server from their published modules.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { missingPrograms } from '../../support/process.ts';
import { canRunNodes, KubernetesCluster } from '../support/cluster.ts';
import { buildSuite } from './build-suite.ts';

const HERE = import.meta.dirname;
const LONG_MS = 20 * 60_000;

describe.runIf(canRunNodes() && missingPrograms('go').length === 0)('the conformance suite of the Gateway API', () => {
  const cluster = new KubernetesCluster();
  const folder = mkdtempSync(join(tmpdir(), 'lictor-conformance-'));

  beforeAll(async () => {
    const { definitions, image } = await buildSuite(folder);
    await cluster.start(2);
    await cluster.loadImage(image);
    await cluster.sh(`kubectl apply --server-side $(ls ${definitions}/gateway.networking.{k8s.io_*,x-k8s.io_xmeshes*} | grep -v _vap_ | sed 's/^/-f /')
      helm install lictor deploy/helm/lictor -n lictor --create-namespace -f ${HERE}/values.yaml --wait --timeout 10m
      kubectl apply -f ${HERE}/cluster.yaml
      kubectl wait gatewayclass/consul --for=create --timeout 5m
      kubectl wait xmesh/consul --for=create --timeout 5m
      kubectl wait gatewayclass/consul xmesh/consul --for=jsonpath='{.status.supportedFeatures[0].name}' --timeout 5m`);
  }, LONG_MS);
  afterAll(async () => {
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it('passes the cores of four profiles, and the tests of all features that the class lists', { timeout: LONG_MS }, async () => {
    const { code, stdout } = await cluster.attempt(`cd ${folder}
      ./suite -test.run '^TestConformance$' -test.parallel 16 --conformance-options-file ${HERE}/options.yaml --report-output report.yaml 2>&1`);
    expect(code, stdout.slice(-20_000)).toBe(0);
    const passed = (Passed: number) => expect.objectContaining({ statistics: { Passed, Failed: 0, Skipped: 0 } });
    const { profiles } = parse(readFileSync(join(folder, 'report.yaml'), 'utf8')) as { profiles: { name: string }[] };
    expect(Object.fromEntries(profiles.map((profile) => [profile.name, profile]))).toMatchObject({
      'GATEWAY-HTTP': { core: passed(36), extended: passed(56) },
      'GATEWAY-GRPC': { core: passed(14), extended: passed(10) },
      'GATEWAY-TLS': { core: passed(19), extended: passed(15) },
      'MESH-HTTP': { core: passed(7), extended: passed(8) },
    });
  });
});
