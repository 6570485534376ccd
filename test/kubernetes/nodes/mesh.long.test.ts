import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { blocksOf } from '../../support/paste.ts';
import { LICTOR } from '../../support/process.ts';
import { canRunNodes, KubernetesCluster } from '../support/cluster.ts';
import { failuresDuring } from './steady-calls.ts';
import { Walk } from './walk.ts';

const WAIT = '--timeout=300s';
/** Each look starts kubectl, which is too costly to do many times a second. */
const SLOWLY = { interval: 1000, timeout: 300_000 };
/** Kubernetes keeps these kinds by itself, and removes them in its own time. */
const NOT_OURS = /^(?:events|componentstatuses|nodes|csinodes|ipaddresses|persistentvolume\w*|leases\.coordination\.k8s\.io\/node)/;

// Each test goes on from the state that the one before it has left.
describe.runIf(canRunNodes())('a Kubernetes with three nodes', () => {
  const cluster = new KubernetesCluster();
  const sh = (script: string, input?: string): Promise<string> => cluster.sh(script, input);
  let walk: Walk;
  let objectsBefore: string[];
  let hasFailed = false;

  const call = (pod: string, url: string): Promise<string> => cluster.inPod(pod, `timeout 20 wget -qO- ${url} || echo refused`);
  const api = async <Answer>(path: string, curl = ''): Promise<Answer> => {
    const script = `token=$(kubectl -n lictor get secret lictor-bootstrap-acl-token -o go-template='{{.data.token | base64decode}}')
      for address in $(kubectl -n lictor get pods -l component=server -o jsonpath='{.items[*].status.podIP}'); do
        curl -skf --connect-timeout 1 -H "X-Consul-Token: $token" ${curl} "https://$address:8501/v1/${path}" && exit
      done; exit 1`;
    return JSON.parse((await sh(script)) || 'null') as Answer;
  };
  const podsInCatalog = async (): Promise<string[]> =>
    (await api<{ ServiceMeta: Record<string, string> }[]>('catalog/service/web'))
      .map(({ ServiceMeta }) => ServiceMeta['pod-name'] ?? '')
      .sort();
  const allObjects = async (): Promise<string[]> => {
    const kinds = (await sh('kubectl api-resources --verbs=list -o name')).split('\n').filter((kind) => !NOT_OURS.test(kind));
    const columns = 'custom-columns=:kind,:metadata.namespace,:metadata.name';
    return (await sh(`kubectl get ${kinds.join(',')} -A --no-headers -o ${columns} 2>/dev/null | tr -s ' ' | sort`)).split('\n');
  };

  beforeAll(async () => {
    await cluster.start(3);
    walk = new Walk(cluster);
  }, 600_000);
  afterAll(async () => {
    await walk?.stop();
    await cluster.stop();
  });
  beforeEach(({ onTestFailed, skip }) => {
    skip(hasFailed, 'an earlier step has failed');
    onTestFailed(async () => {
      hasFailed = true;
      process.stderr.write(await cluster.describe());
    });
  });

  it('runs the plain manifests as their page says', async () => {
    const commands = blocksOf('deploy/kubernetes/README.md')[0]?.commands ?? 'false';
    await sh(`PATH=${dirname(LICTOR)}:${dirname(process.execPath)}:$PATH
      lictor tls ca create && cp consul-agent-ca.pem ca.pem
      for role in server client; do
        lictor tls cert create -$role && mv dc1-$role-consul-0.pem $role.pem && mv dc1-$role-consul-0-key.pem $role-key.pem
      done
      ${commands}`);
    await expect.poll(() => sh('kubectl -n lictor exec lictor-server-0 -- lictor members | grep -c alive'), SLOWLY).toBe('6');
    await sh('kubectl delete namespace lictor');
  });

  it('installs the chart with no value but the image, in a namespace that enforces the standard `restricted`', async () => {
    await sh('kubectl create namespace lictor; kubectl label namespace lictor pod-security.kubernetes.io/enforce=restricted');
    await sh('kubectl -n lictor wait --for=create serviceaccount/default configmap/kube-root-ca.crt');
    objectsBefore = await allObjects();
    await walk.through('helm install');
    const address = await sh(`kubectl -n lictor get pod lictor-server-0 -o jsonpath='{.status.podIP}'`);
    const statusOf = (url: string): Promise<string> => sh(`curl -sk -o /dev/null -w '%{http_code}' ${url} || true`);
    expect([await statusOf(`https://${address}:8501/v1/kv/a`), await statusOf(`http://${address}:8500/v1/kv/a`)]).toEqual(['403', '000']);
  });

  it('refuses a call between two annotated Deployments until an intention allows it', async () => {
    await walk.through('echo refused');
    await walk.through('wget -qO- http://web/\n');
    expect(await call('shop deploy/client', 'http://web.virtual.consul/')).toBe('v1');
  });

  it('splits the requests for a canary', () => walk.through('uniq -c'));

  it('lets a caller in through a Gateway, and by no other way', async () => {
    await walk.through('http://front/');
    const address = await sh(`kubectl -n shop get pods -l app=web -o jsonpath='{.items[0].status.podIP}'`);
    const urls = ['web', ...[8080, 20_000, 20_600].map((port) => `${address}:${port}`)];
    expect(await Promise.all(urls.map((url) => call('shop outsider', `http://${url}/`)))).toEqual(urls.map(() => 'refused'));
  });

  it('shows the edges in the UI', async () => {
    await walk.through('connect/traffic');
    expect(await sh('curl -sf 127.0.0.1:8500/ui/topology')).toContain('<title>');
  });

  it('keeps HTTP, TCP and gRPC probes working, and enforces each port of a pod', async () => {
    const workloads = readFileSync(join(import.meta.dirname, 'workloads.yaml'), 'utf8');
    const [namespace = ''] = workloads.split('---');
    await sh('kubectl apply -f -; kubectl -n more wait --for=create serviceaccount/default', namespace);
    await sh(`kubectl apply -f -; kubectl -n more wait --for=condition=Ready pod/ports ${WAIT}`, workloads);
    await expect.poll(() => call('shop deploy/client', 'http://ports.more/'), SLOWLY).toBe('port 8080');
    await expect.poll(() => call('shop deploy/client', 'http://ports.more:9090/'), SLOWLY).toBe('port 9090');
    const address = await sh(`kubectl -n more get pod ports -o jsonpath='{.status.podIP}'`);
    for (const pod of ['shop deploy/client', 'shop outsider']) expect(await call(pod, `http://${address}:7070/`)).toBe('refused');
  });

  it('runs Envoy for a pod that asks for it', async () => {
    await sh(`kubectl -n more wait --for=jsonpath='{.status.containerStatuses[0].started}'=true pod/envoy ${WAIT}`);
    await expect.poll(() => call('more envoy', 'http://ports/'), SLOWLY).toBe('port 8080');
    expect(await call('more envoy', 'http://ports:9090/')).not.toBe('port 9090');
    expect(await call('more envoy', 'http://127.0.0.1:19000/ready')).toBe('LIVE');
    await expect.poll(() => sh('kubectl -n more events --for pod/envoy'), SLOWLY).toContain('Readiness probe failed');
  });

  it('lets a Job call the mesh with its first command, and end', async () => {
    await sh(`kubectl -n more create job report --image busybox:1.37 -- wget -qO- http://ports/
      kubectl -n more wait --for=condition=Complete job/report ${WAIT}`);
    expect(await sh('kubectl -n more logs -l job-name=report 2>/dev/null')).toBe('port 8080');
    await expect.poll(() => api('catalog/services'), SLOWLY).not.toHaveProperty('report');
  });

  it('gives a pod that asks for the name of another namespace none of its rights', async () => {
    await sh(`kubectl -n more wait --for=condition=Ready pod/impostor ${WAIT}`);
    expect(await api('catalog/services')).toHaveProperty('client--more');
    for (const url of ['http://web.shop/', 'http://ports/']) expect(await call('more impostor', url)).toBe('refused');
    await sh('kubectl delete namespace more --wait=false');
  });

  it('names the field of a bad annotation and of a bad resource', async () => {
    const pod = await cluster.attempt(`kubectl -n shop run bad --image busybox:1.37 \
      --annotations consul.hashicorp.com/connect-inject=true --annotations consul.hashicorp.com/connect-service-upstreams=db:port`);
    expect(pod.stderr).toContain('consul.hashicorp.com/connect-service-upstreams');
    const splitter = {
      apiVersion: 'consul.hashicorp.com/v1alpha1',
      kind: 'ServiceSplitter',
      metadata: { name: 'bad' },
      spec: { splits: [{ weight: 7 }] },
    };
    expect((await cluster.attempt('kubectl -n shop create -f -', JSON.stringify(splitter))).stderr).toContain('spec.splits');
  });

  it('fails no call during a rollout of the application, and deletes the tokens of its old pods', async () => {
    const rollOut = () =>
      sh(`kubectl -n shop rollout restart deployment/web-v1 deployment/web-v2 deployment/front
      kubectl -n shop rollout status deployment ${WAIT}
      until [ -z "$(kubectl -n shop get pods -o jsonpath='{.items[*].metadata.deletionTimestamp}')" ]; do sleep 1; done`);
    const before = await podsInCatalog();
    expect(await failuresDuring(cluster, rollOut)).toEqual([]);
    const tokensOfOldPods = async () =>
      (await api<{ Description: string }[]>('acl/tokens')).filter(({ Description }) => before.some((name) => Description.includes(name)));
    await expect.poll(tokensOfOldPods, SLOWLY).toEqual([]);
  });

  it('fails no call during an upgrade, which rolls the servers and keeps the Secrets', async () => {
    const secrets = () => sh(`kubectl -n lictor get secrets -l owner!=helm -o jsonpath='{.items[*].data}' | cksum`);
    const servers = async () =>
      (await sh(`kubectl -n lictor get pods -l component=server -o jsonpath='{.items[*].metadata.uid}'`)).split(' ');
    const [secretsBefore, serversBefore] = await Promise.all([secrets(), servers()]);
    const upgrade = async (): Promise<void> => {
      await walk.through('helm upgrade');
      await sh(`kubectl -n lictor rollout status statefulset/lictor-server ${WAIT}`);
    };
    expect(await failuresDuring(cluster, upgrade)).toEqual([]);
    expect(await secrets()).toBe(secretsBefore);
    expect((await servers()).filter((uid) => !serversBefore.includes(uid))).toHaveLength(3);
  });

  it('fails no call during a rotation of the CA', async () => {
    const keyOfWeb = () =>
      sh(`for address in $(kubectl -n shop get pods -l app=web -o jsonpath='{.items[*].status.podIP}'); do
        { openssl s_client -connect $address:20000 </dev/null 2>/dev/null || true; } | openssl x509 -noout -issuer; done | sort -u`);
    const before = await keyOfWeb();
    const rotate = async (): Promise<void> => {
      const config = { Provider: 'consul', Config: { PrivateKeyType: 'ec', PrivateKeyBits: 384 } };
      await api('connect/ca/configuration', `-X PUT -d '${JSON.stringify(config)}'`);
      await expect.poll(keyOfWeb, SLOWLY).toSatisfy((issuers: string) => !issuers.includes(before));
    };
    expect(await failuresDuring(cluster, rotate)).toEqual([]);
  });

  it('starts no annotated pod while the webhook is down, blocks no other, and catches up afterwards', async () => {
    const scale = (replicas: number) => `kubectl -n lictor scale deployment/lictor-controller --replicas=${replicas}`;
    await sh(`${scale(0)}; kubectl -n lictor wait --for=delete pods -l component=controller ${WAIT}`);
    const create = (annotations: string) =>
      cluster.attempt(`kubectl -n shop run late --image busybox:1.37 --dry-run=server ${annotations}`);
    expect((await create('--annotations consul.hashicorp.com/connect-inject=true')).stderr).toContain('failed calling webhook');
    expect(await create('')).toMatchObject({ code: 0 });
    await sh('kubectl -n shop delete servicesplitter/web --wait=false; kubectl -n shop delete deployment/web-v2 --cascade=foreground');
    expect(await podsInCatalog()).toHaveLength(3);
    await sh(`${scale(2)}; kubectl -n lictor rollout status deployment/lictor-controller ${WAIT}`);
    await expect.poll(podsInCatalog, SLOWLY).toHaveLength(2);
  });

  it('takes the instances of a node that has lost its power out of the catalog', async () => {
    const node = 'node3';
    await sh(`kubectl -n shop run doomed --image busybox:1.37 --labels app=web --annotations consul.hashicorp.com/connect-inject=true \
      --port 8080 --overrides '{"spec":{"nodeName":"${node}"}}' -- sleep infinity
      kubectl -n shop wait --for=condition=Ready pod/doomed ${WAIT}`);
    await expect.poll(podsInCatalog, SLOWLY).toContain('doomed');
    const others = await sh(
      `kubectl -n shop get pods -l app=web --field-selector spec.nodeName!=${node} --no-headers -o custom-columns=:metadata.name`,
    );
    await cluster.killNode(node);
    await sh(`kubectl wait --for=condition=Ready=Unknown node/${node} ${WAIT}`);
    await expect.poll(async () => (await podsInCatalog()).join('\n'), SLOWLY).toBe(others);
    // Kubernetes never learns that the pods of this node have ended.
    await sh(`kubectl delete node/${node}; kubectl delete pods -A --field-selector spec.nodeName=${node} --force 2>/dev/null`);
  });

  it('leaves nothing but the volumes', async () => {
    await walk.through('helm uninstall');
    expect(walk.isFinished).toBe(true);
    await expect.poll(async () => (await allObjects()).filter((object) => !objectsBefore.includes(object)), SLOWLY).toEqual([]);
  });
});
