// Runs the conformance suite of the Gateway API against the chart. Go builds the suite and its echo server from their published modules.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { IS_DEEP } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { missingPrograms } from '../../support/process.ts';
import { canRunNodes, KubernetesCluster } from '../support/cluster.ts';
import { buildSuite } from './build-suite.ts';

const HERE = import.meta.dirname;
const LONG_MS = 20 * 60_000;
/** The labels `app` of the suite's pods that no test of this run calls. There is no registry for the image of `udp`. */
const UNUSED_PODS = IS_DEEP ? 'udp' : 'udp|tls|tcp|grpc';
const ONLY_CORE = '--conformance-profiles GATEWAY-HTTP --supported-features Gateway,HTTPRoute,ReferenceGrant';

const passed = (Passed: number) => expect.objectContaining({ statistics: { Passed, Failed: 0, Skipped: 0 } });
const ALL_PROFILES = {
  'GATEWAY-HTTP': { core: passed(36), extended: passed(56) },
  'GATEWAY-GRPC': { core: passed(14), extended: passed(10) },
  'GATEWAY-TLS': { core: passed(19), extended: passed(15) },
  'MESH-HTTP': { core: passed(7), extended: passed(7) },
};

describe.runIf(canRunNodes() && missingPrograms('go').length === 0)('the conformance suite of the Gateway API', () => {
  const cluster = new KubernetesCluster();
  const folder = mkdtempSync(join(tmpdir(), 'lictor-conformance-'));

  beforeAll(async () => {
    const { definitions, image } = await buildSuite(folder);
    await cluster.start(IS_DEEP ? 2 : 1);
    await cluster.loadImage(image);
    await cluster.sh(`kubectl apply --server-side $(ls ${definitions}/gateway.networking.{k8s.io_*,x-k8s.io_xmeshes*} | grep -v _vap_ | sed 's/^/-f /')
      helm install lictor deploy/helm/lictor -n lictor --create-namespace -f ${HERE}/values.yaml --wait --timeout 10m
      sed 's/UNUSED/${UNUSED_PODS}/' ${HERE}/cluster.yaml | kubectl apply -f -
      kubectl wait gatewayclass/consul --for=create --timeout 5m
      kubectl wait xmesh/consul --for=create --timeout 5m
      kubectl wait gatewayclass/consul xmesh/consul --for=jsonpath='{.status.supportedFeatures[0].name}' --timeout 5m`);
  }, LONG_MS);
  afterAll(async () => {
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it(`passes ${IS_DEEP ? 'four profiles, with all features that are listed' : 'the core of GATEWAY-HTTP'}`, {
    timeout: LONG_MS,
  }, async () => {
    const { code, stdout } = await cluster.attempt(`cd ${folder}
      ./suite -test.run '^TestConformance$' -test.parallel 16 --conformance-options-file ${HERE}/options.yaml --report-output report.yaml ${IS_DEEP ? '' : ONLY_CORE} 2>&1`);
    expect(code, stdout.slice(-20_000)).toBe(0);
    const { profiles } = parse(readFileSync(join(folder, 'report.yaml'), 'utf8')) as { profiles: { name: string }[] };
    expect(Object.fromEntries(profiles.map((profile) => [profile.name, profile]))).toMatchObject(
      IS_DEEP ? ALL_PROFILES : { 'GATEWAY-HTTP': { core: passed(36) } },
    );
  });
});
