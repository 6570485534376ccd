// Measures the built controller with many pods on a control plane without nodes:
// `node --conditions=lictor-source test/kubernetes/bench/scale.ts [--pods=1250,2500,5000] [--samples=100] [--idle=30]`.
import { readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { connectToKubernetes } from '../../../packages/kubernetes/src/api/client.ts';
import type { KubeApi } from '../../../packages/kubernetes/src/api/kube-api.ts';
import { NAMESPACES, NODES, type Pod, PODS, SECRETS, SERVICE_ACCOUNTS, SERVICES } from '../../../packages/kubernetes/src/api/resources.ts';
import { namesOf } from '../../../packages/kubernetes/src/common/names.ts';
import { admitPod } from '../../../packages/kubernetes/src/inject/pod.ts';
import { runningAt, serviceWith } from '../../../packages/kubernetes/src/testing/pods.ts';
import { settingsWith } from '../../../packages/kubernetes/src/testing/settings.ts';
import { createClient, type LictorClient, watch } from '../../../packages/sdk/src/index.ts';
import { readProcessStats } from '../../../packages/test-kit/src/index.ts';
import { BIN, ControlPlane } from '../../support/control-plane.ts';
import { freePorts, LICTOR, run, TestProcess, until } from '../../support/process.ts';
import { CHART } from '../support/chart.ts';

const PODS_PER_NODE = 40;
const PODS_PER_SERVICE = 10;
const SERVICES_PER_NAMESPACE = 20;
const PARALLEL_WRITES = 8;
const TOKEN = '0f6d1c52-0b6e-4f0a-9c1d-2e5f8a7b6c4d';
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
  const plane = stack.adopt(new ControlPlane(), (each) => each.stop());
  await plane.start();
  const kubeconfig = join(plane.folder, 'admin.conf');
  const kube = stack.adopt(connectToKubernetes(kubeconfig, {}), (each) => each.close());
  const start = (...args: string[]): TestProcess =>
    stack.adopt(new TestProcess(LICTOR, args, { cwd: plane.folder }), async (each) => void (await each.stop('SIGKILL')));
  await prepareRelease(plane, kube, kubeconfig);
  const pods = await createPods(kube, count, readFileSync(join(plane.folder, 'ca.pem'), 'utf8'));

  const [http, server, serf_lan, webhooks] = await freePorts(4);
  const acl = { enabled: true, default_policy: 'deny', tokens: { initial_management: TOKEN, agent: TOKEN } };
  const ports = { http, server, serf_lan, serf_wan: -1, dns: -1, grpc: -1, grpc_tls: -1 };
  writeFileSync(join(plane.folder, 'server.json'), JSON.stringify({ acl, ports, server: true, bootstrap_expect: 1, data_dir: 'data' }));
  writeFileSync(join(plane.folder, 'settings.json'), JSON.stringify(settings));
  const agent = start('agent', '-config-file=server.json', '-bind=127.0.0.1');
  const servers = stack.use(createClient({ address: `127.0.0.1:${http}`, token: TOKEN }));
  await until(
    () => servers.acl.tokens.self(),
    () => `the server leads:\n${agent.output}`,
    { retryErrors: true },
  );

  const startedMs = performance.now();
  const flags = `-settings=settings.json -kubeconfig=admin.conf -http-addr=127.0.0.1:${http} -token=${TOKEN} -webhook-addr=127.0.0.1:${webhooks}`;
  const controller = start('kubernetes', 'controller', ...flags.split(' '));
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

/** Creates what the controller's parts wait for: the chart's definitions, and the reviewer's Secret. */
async function prepareRelease(plane: ControlPlane, kube: KubeApi, kubeconfig: string): Promise<void> {
  const env = { KUBECONFIG: kubeconfig, HOME: plane.folder };
  const chart = await run(join(BIN, 'helm'), ['template', 'lictor', CHART, '--namespace=lictor'], { env });
  const definitions = chart.stdout.split(/^---$/m).filter((text) => text.includes('\nkind: CustomResourceDefinition\n'));
  const applied = await run(join(BIN, 'kubectl'), ['create', '--validate=false', '-f', '-'], { env, input: definitions.join('---') });
  if (applied.code !== 0) throw new Error(chart.stderr + applied.stderr);
  const metadata = { namespace: 'lictor', name: namesOf(settings).reviewer };
  await kube.create(NAMESPACES, { metadata: { name: 'lictor' } });
  await kube.create(SERVICE_ACCOUNTS, { metadata });
  const path = `/api/v1/namespaces/lictor/serviceaccounts/${metadata.name}/token`;
  const { status } = await plane.write<{ status: { token: string } }>('POST', path, {});
  await kube.create(SECRETS, {
    metadata,
    data: { token: btoa(status.token), 'ca.crt': readFileSync(join(plane.folder, 'ca.pem'), 'base64') },
  });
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
