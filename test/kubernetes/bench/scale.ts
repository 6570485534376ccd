// Measures the built controller with many pods on a control plane without nodes:
// `node --conditions=lictor-source test/kubernetes/bench/scale.ts [--pods=1250,2500,5000] [--samples=100] [--idle=30]`.
import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import {
  admitPod,
  type KubeApi,
  NAMESPACES,
  NODES,
  type Pod,
  PODS,
  runningAt,
  SERVICE_ACCOUNTS,
  SERVICES,
  serviceWith,
  settingsWith,
} from '@lictor/kubernetes/internal/testing';
import { type LictorClient, watch } from '@lictor/sdk';
import { readProcessStats } from '@lictor/test-kit';
import { startRelease } from '../support/release.ts';

const PODS_PER_NODE = 40;
const PODS_PER_SERVICE = 10;
const SERVICES_PER_NAMESPACE = 20;
const PARALLEL_WRITES = 8;
const settings = settingsWith();

const { values } = parseArgs({
  options: {
    pods: { type: 'string', default: '1250,2500,5000' },
    samples: { type: 'string', default: '100' },
    idle: { type: 'string', default: '30' },
  },
});

print(`load before: ${loadavg()[0]?.toFixed(1)}`);
print(
  '| pods | all in the catalog after | processor time until then | idle, of one core | resident memory | ready to passing, median / worst |',
);
print('|---|---|---|---|---|---|');
for (const count of values.pods.split(',')) await measure(Number(count));
print(`load after: ${loadavg()[0]?.toFixed(1)}`);

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

/** The pods exist before the controller starts, so its time includes its own start and is not bounded by the API server's writes. */
async function measure(count: number): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const { plane, kube, servers, startController } = await startRelease(stack);
  const pods = await createPods(kube, count, readFileSync(join(plane.folder, 'ca.pem'), 'utf8'));

  const startedMs = performance.now();
  const controller = startController();
  const hasFailed = controller.exited.then(() => Promise.reject(new Error(`the controller has ended:\n${controller.output}`)));
  for (let service = 0; service * PODS_PER_SERVICE < count; service++) {
    const instances = Math.min(PODS_PER_SERVICE, count - service * PODS_PER_SERVICE);
    await Promise.race([checksOf(servers, `app-${service}`, (passing) => passing === instances), hasFailed]);
  }
  const tookMs = performance.now() - startedMs;
  const { cpuMs } = readProcessStats(controller.pid);

  const delays = await readinessDelays(kube, servers, pods);
  const idleMs = Number(values.idle) * 1000;
  const before = readProcessStats(controller.pid);
  await setTimeout(idleMs);
  const after = readProcessStats(controller.pid);
  const columns = [
    count,
    `${(tookMs / 1000).toFixed(1)} s`,
    `${(cpuMs / 1000).toFixed(1)} s`,
    `${((100 * (after.cpuMs - before.cpuMs)) / idleMs).toFixed(1)} %`,
    `${(after.rssBytes / 2 ** 20).toFixed(0)} MiB`,
    `${delays[delays.length >> 1]?.toFixed(0)} / ${delays.at(-1)?.toFixed(0)} ms`,
  ];
  print(`| ${columns.join(' | ')} |`);
}

/** Creates ready pods as the webhook admits them, with their nodes, namespaces, accounts and Services. */
async function createPods(kube: KubeApi, count: number, serverCaPem: string): Promise<Pod[]> {
  const nodes = Math.ceil(count / PODS_PER_NODE);
  const services = Math.ceil(count / PODS_PER_SERVICE);
  const namespaceOf = (service: number): string => `team-${Math.floor(service / SERVICES_PER_NAMESPACE)}`;
  await inParallel(nodes, (at) =>
    kube.create(NODES, { metadata: { name: `node-${at}` }, status: { conditions: [{ type: 'Ready', status: 'True' }] } }),
  );
  await inParallel(Math.ceil(services / SERVICES_PER_NAMESPACE), (at) => kube.create(NAMESPACES, { metadata: { name: `team-${at}` } }));
  await inParallel(services, async (at) => {
    await kube.create(SERVICE_ACCOUNTS, { metadata: { namespace: namespaceOf(at), name: `app-${at}` } });
    await kube.create(SERVICES, serviceWith(`app-${at}`, {}, { namespace: namespaceOf(at) }));
  });
  return inParallel(count, async (at) => {
    const service = Math.floor(at / PODS_PER_SERVICE);
    const draft = draftOf(`app-${service}`, namespaceOf(service), at, `node-${at % nodes}`);
    const admission = admitPod(draft, { metadata: { name: namespaceOf(service) } }, { settings, serverCaPem });
    if (!admission.isAllowed) throw new Error(admission.problems.join('\n'));
    await kube.create(PODS, admission.changed as Pod);
    const status = runningAt(`10.1.${at >> 8}.${at & 255}`);
    await kube.patch(PODS, draft.metadata, { status }, 'status');
    return { ...draft, status };
  });
}

function draftOf(app: string, namespace: string, at: number, nodeName: string): Pod {
  const labels = { app, 'app.kubernetes.io/part-of': namespace, 'app.kubernetes.io/version': '1.4.2', 'pod-template-hash': '5d8f7c9b6d' };
  const container = {
    name: app,
    image: `example.com/${app}:1.4.2`,
    ports: [{ name: 'http', containerPort: 8080 }],
    env: Array.from({ length: 10 }, (_, each) => ({ name: `SETTING_${each}`, value: `a value of ${app}` })),
    resources: { requests: { cpu: '100m', memory: '128Mi' } },
    readinessProbe: { httpGet: { path: '/ready', port: 'http' } },
  };
  return {
    metadata: { name: `${app}-5d8f7c9b6d-${at}`, namespace, labels, annotations: { 'consul.hashicorp.com/connect-inject': 'true' } },
    spec: { nodeName, serviceAccountName: app, containers: [container] },
  };
}

/** Returns the sorted times in ms from sending a pod's readiness to the API server until a blocking query shows its check as passing. */
async function readinessDelays(kube: KubeApi, servers: LictorClient, pods: readonly Pod[]): Promise<number[]> {
  const samples = Number(values.samples);
  const delays: number[] = [];
  for (let at = 0; at < samples; at++) {
    const { metadata, status } = pods[Math.floor((at * pods.length) / samples)]!;
    const service = metadata.labels?.['app'] ?? '';
    await kube.patch(PODS, metadata, { status: runningAt(status?.podIP ?? '', false) }, 'status');
    await checksOf(servers, service, (passing, all) => passing < all);
    const isPassing = checksOf(servers, service, (passing, all) => passing === all);
    const startedMs = performance.now();
    await kube.patch(PODS, metadata, { status }, 'status');
    await isPassing;
    delays.push(performance.now() - startedMs);
  }
  return delays.sort((a, b) => a - b);
}

/** Resolves when the numbers of a service's passing checks and of all its checks meet a condition. */
async function checksOf(servers: LictorClient, service: string, isMet: (passing: number, all: number) => boolean): Promise<void> {
  for await (const { value } of watch((query) => servers.health.checks(service, query))) {
    if (isMet(value.filter(({ Status }) => Status === 'passing').length, value.length)) return;
  }
}

async function inParallel<T>(count: number, create: (at: number) => Promise<T>): Promise<T[]> {
  const created: T[] = [];
  let next = 0;
  const work = async (): Promise<void> => {
    for (let at = next++; at < count; at = next++) created[at] = await create(at);
  };
  await Promise.all(Array.from({ length: PARALLEL_WRITES }, work));
  return created;
}
