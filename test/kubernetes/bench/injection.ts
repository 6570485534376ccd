// Measures how much later a pod is ready with a sidecar than without, on a real cluster with one node. It needs what test/kubernetes/nodes needs.
//   npx node --conditions=lictor-source test/kubernetes/bench/injection.ts [ROUNDS]
import { IMAGE, KubernetesCluster } from '../support/cluster.ts';

const ROUNDS = Number(process.argv[2] ?? 9);
const INJECT = 'consul.hashicorp.com/connect-inject=true';
const KINDS = {
  plain: [],
  'built-in': [INJECT],
  'built-in, not transparent': [INJECT, 'consul.hashicorp.com/transparent-proxy=false'],
  Envoy: [INJECT, 'consul.hashicorp.com/proxy=envoy'],
};

/** Returns the milliseconds from the creation of a pod to its readiness. Each pod is a new service, which needs its own rule and certificate. */
async function timeStart(cluster: KubernetesCluster, name: string, annotations: readonly string[]): Promise<number> {
  const flags = annotations.map((annotation) => `--annotations ${annotation}`).join(' ');
  const script = `from=$(date +%s%3N)
    kubectl run ${name} --image busybox:1.37 ${flags} -- sleep infinity >/dev/null
    kubectl wait --for=condition=Ready pod/${name} --timeout=60s >/dev/null
    echo $(($(date +%s%3N) - from))
    kubectl delete pod ${name} --now >/dev/null
    sleep 0.$((RANDOM % 10))`;
  return Number(await cluster.sh(script));
}

const cluster = new KubernetesCluster();
try {
  await cluster.start(1);
  await cluster.sh(`helm install lictor deploy/helm/lictor -n lictor --create-namespace --set global.image=${IMAGE} --wait`);
  const rows = Object.entries(KINDS).map(([kind, annotations]) => ({ kind, annotations, times: [] as number[] }));
  for (let round = 0; round < ROUNDS; round++) {
    for (const [at, { annotations, times }] of rows.entries()) times.push(await timeStart(cluster, `pod-${round}-${at}`, annotations));
  }
  for (const { kind, times } of rows) {
    times.sort((a, b) => a - b);
    process.stdout.write(`${kind}: median ${times[times.length >> 1]} ms, from ${times[0]} to ${times.at(-1)} ms\n`);
  }
} finally {
  await cluster.stop();
}
