import { dirname } from 'node:path';
import { IS_DEEP, TEST_SEED } from '@lictor/test-kit';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { BIN } from '../../support/control-plane.ts';
import { LICTOR } from '../../support/process.ts';
import { canRunNodes, IMAGE, KubernetesCluster } from '../support/cluster.ts';
import { allow, GROUP, type Manifest, manifest, pod, resource, service } from './manifests.ts';
import { randomWorkloads } from './random-workloads.ts';

const WAIT = '--timeout=300s';
/** Each look starts kubectl, which is too costly to do many times a second. */
const SLOWLY = { interval: 1000, timeout: 120_000 };
/** The command as a user has it, with a kubeconfig and nothing else. */
const FROM_LAPTOP = `env PATH=${dirname(process.execPath)}:$PATH ${LICTOR} kubernetes`;
const WEB = [{ port: 8080 }];
/** So many calls miss one of two pods once in eight million times. */
const CALLS = 24;

describe.runIf(canRunNodes())('workloads that ran without the mesh', () => {
  const cluster = new KubernetesCluster();
  const sh = (script: string, input?: string): Promise<string> => cluster.sh(script, input);
  const inPod = (name: string, script: string, namespace = 'meshed'): Promise<string> =>
    sh(`kubectl -n ${namespace} exec -i ${name} -c app -- sh`, script);
  const call = (caller: string, url: string, namespace?: string): Promise<string> =>
    inPod(caller, `timeout 30 wget -qO- ${url} 2>&1 || true`, namespace);
  const addressOf = (name: string, namespace = 'meshed'): Promise<string> =>
    sh(`kubectl -n ${namespace} get pod ${name} -o jsonpath='{.status.podIP}'`);
  const lictor = (words: string): Promise<string> =>
    sh(`token=$(kubectl -n lictor get secret lictor-bootstrap-acl-token -o go-template='{{.data.token | base64decode}}')
      kubectl -n lictor exec lictor-server-0 -- env CONSUL_HTTP_TOKEN=$token lictor ${words}`);

  /** Resolves when the pods are ready. They end with the test, so that the node never has many sidecars. */
  async function apply(namespace: string, ...items: readonly Manifest[]): Promise<void> {
    await sh(`kubectl -n ${namespace} apply -f -`, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    const pods = items.filter(({ kind }) => kind === 'Pod').map(({ metadata }) => `pod/${metadata.name}`);
    if (pods.length > 0) await sh(`kubectl -n ${namespace} wait --for=condition=Ready ${pods.join(' ')} ${WAIT}`);
  }

  /** Returns the different answers of many calls to each address. */
  async function answersOf(caller: string, addresses: readonly string[], namespace?: string): Promise<string[]> {
    const calls = (address: string): string =>
      `echo $(for call in $(seq ${CALLS}); do timeout 10 wget -qO- http://${address}/ 2>/dev/null || echo failed; done | sort -u)`;
    return (await inPod(caller, addresses.map(calls).join('\n'), namespace)).split('\n');
  }

  beforeAll(async () => {
    await cluster.start(1);
    await sh(`helm install lictor deploy/helm/lictor -n lictor --create-namespace --wait ${WAIT} \
        --set global.image=${IMAGE},server.replicas=1,connectInject.replicas=1,connectInject.sidecarProxy.resources.requests.cpu=30m
      for namespace in plain meshed staging limited; do
        kubectl create namespace $namespace; kubectl -n $namespace wait --for=create serviceaccount/default
      done
      kubectl label namespace meshed staging limited ${GROUP}/connect-inject=true`);
    const envoy = pod('envoy', { annotations: { [`${GROUP}/proxy`]: 'envoy' } });
    await Promise.all([
      apply('plain', pod('caller')),
      apply('meshed', pod('caller'), envoy, pod('stranger'), allow('*', 'caller', 'envoy')),
    ]);
  }, 600_000);
  afterAll(() => cluster.stop());
  beforeEach(({ onTestFailed, onTestFinished }) => {
    onTestFailed(async () => void process.stderr.write(await cluster.describe()));
    onTestFinished(async ({ task }) => {
      if (task.result?.state !== 'fail')
        await sh(`kubectl -n meshed delete pods -l 'app notin (caller, envoy, stranger)' --now --wait=false`);
    });
  });

  it(`reach the same ports of the same pods as without it, with the seed ${TEST_SEED}`, async () => {
    const { manifests, targets } = randomWorkloads(TEST_SEED, IS_DEEP ? 8 : 3);
    await Promise.all([apply('plain', ...manifests), apply('meshed', ...manifests)]);
    const survey = async (caller: string, namespace: string): Promise<Record<string, string | undefined>> => {
      const listed = await sh(`kubectl -n ${namespace} get pods --no-headers -o custom-columns=:metadata.name,:status.podIP`);
      const ips = new Map(listed.split('\n').map((line) => line.split(/ +/) as [string, string]));
      const addresses = targets.map((each) => `${'pod' in each ? ips.get(each.pod) : each.service}:${each.port}`);
      const answers = await answersOf(caller, addresses, namespace);
      return Object.fromEntries(targets.map((target, at) => [JSON.stringify(target), answers[at]]));
    };
    for (const caller of ['caller', 'envoy']) {
      const compare = async (): Promise<void> => {
        const expected = await survey('caller', 'plain');
        expect(Object.values(expected)[0]).toMatch(/^app0-0 808/);
        expect(await survey(caller, 'meshed')).toEqual(expected);
      };
      await expect.poll(() => compare().then(() => true), SLOWLY).toBe(true);
    }
  });

  it('can call the other pods of their own service before any is ready', async () => {
    const command = ['sh', '-c', 'timeout 5 wget -qO- ring-0.ring:8080 && timeout 5 wget -qO- ring-1.ring:8080'];
    const container = { readinessProbe: { exec: { command }, periodSeconds: 1, timeoutSeconds: 12 } };
    const members = ['ring-0', 'ring-1'].map((name) =>
      pod(name, { listeners: WEB, container, spec: { hostname: name, subdomain: 'ring' } }),
    );
    const headless = service('ring', { clusterIP: 'None', publishNotReadyAddresses: true, ports: [{ port: 8080 }] });
    await apply('meshed', headless, allow('ring', 'ring'), ...members);
    expect(await answersOf('ring-0', ['ring-0.ring:8080', 'ring-1.ring:8080'])).toEqual(['ring-0 8080', 'ring-1 8080']);
  });

  it('form a real etcd of three members', async () => {
    const names = ['etcd-0', 'etcd-1', 'etcd-2'];
    const memberOf = (name: string): Manifest => {
      const flags = `--name=${name} --data-dir=/data/etcd --listen-peer-urls=http://0.0.0.0:2380 --listen-client-urls=http://0.0.0.0:2379
        --initial-advertise-peer-urls=http://${name}.etcd:2380 --advertise-client-urls=http://${name}.etcd:2379
        --initial-cluster=${names.map((each) => `${each}=http://${each}.etcd:2380`).join()}`;
      const volumes = [
        { name: 'programs', hostPath: { path: BIN } },
        { name: 'data', emptyDir: { medium: 'Memory' } },
      ];
      const container = {
        image: IMAGE,
        command: ['/programs/etcd', ...flags.split(/\s+/)],
        volumeMounts: volumes.map((volume) => ({ name: volume.name, mountPath: `/${volume.name}` })),
        readinessProbe: { httpGet: { path: '/health', port: 2379 }, periodSeconds: 1, timeoutSeconds: 10 },
      };
      return pod(name, { container, spec: { hostname: name, subdomain: 'etcd', volumes } });
    };
    const ports = [
      { name: 'client', port: 2379 },
      { name: 'peer', port: 2380 },
    ];
    const headless = service('etcd', { clusterIP: 'None', publishNotReadyAddresses: true, ports });
    await apply('meshed', headless, allow('etcd', 'etcd'), allow('etcd-peer', 'etcd'), ...names.map(memberOf));
    const etcdctl = (member: string, words: string) => inPod('etcd-0', `/programs/etcdctl --endpoints=${member}.etcd:2379 ${words}`);
    await expect.poll(() => etcdctl('etcd-1', 'put colour blue'), SLOWLY).toBe('OK');
    await expect.poll(() => etcdctl('etcd-2', 'get colour --print-value-only'), SLOWLY).toBe('blue');
  });

  it('run under one name in two namespaces, and an intention opens only the service of its own', async () => {
    for (const namespace of ['staging', 'meshed']) await apply(namespace, service('api'), pod(`api-${namespace}`, { listeners: WEB }));
    await apply('meshed', allow('api', 'stranger', 'api'));
    const both = ['api.staging', 'api.meshed'];
    for (const caller of ['caller', 'envoy'])
      await expect.poll(() => answersOf(caller, both), SLOWLY).toEqual(['api-staging 8080', 'api-meshed 8080']);
    await expect.poll(() => answersOf('stranger', both), SLOWLY).toEqual(['failed', 'api-meshed 8080']);
    expect(await answersOf('api-staging', both, 'staging')).toEqual(['failed', 'failed']);

    await sh(`kubectl -n staging delete pod api-staging --now --wait=false; kubectl -n meshed debug api-meshed --copy-to=copy --image=busybox:1.37 -- sleep infinity
      kubectl -n meshed wait --for=condition=Ready pod/copy ${WAIT}`);
    await inPod('copy', 'echo copy >/tmp/8080/index.html');
    await expect
      .poll(() => answersOf('copy', ['api']), { ...SLOWLY, message: 'a copy has the identity, and gets no calls' })
      .toEqual(['api-meshed 8080']);
  });

  it('keep their share while they have no sidecar, behind a Service and behind a Gateway', async () => {
    const old = pod('legacy-old', {
      listeners: WEB,
      labels: { app: 'legacy', age: 'old' },
      annotations: { [`${GROUP}/connect-inject`]: 'false' },
    });
    const api = 'gateway.networking.k8s.io/v1';
    const rules = [{ backendRefs: ['legacy', 'outside'].map((name) => ({ name, port: 80 })) }];
    await apply(
      'meshed',
      resource('Mesh', 'mesh', { allowEnablingPermissiveMutualTLS: true }),
      resource('ServiceDefaults', 'legacy', { mutualTLSMode: 'permissive' }),
      manifest('Gateway', 'door', { gatewayClassName: 'consul', listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }] }, api),
      manifest('HTTPRoute', 'door', { parentRefs: [{ name: 'door' }], rules }, api),
      ...['legacy', 'outside'].map((name) => allow(name, 'door')),
      service('legacy'),
      service('outside', { selector: { age: 'old' } }),
      old,
      pod('legacy-new', { listeners: WEB }),
    );
    const both = 'legacy-new 8080 legacy-old 8080';
    for (const caller of ['caller', 'envoy']) await expect.poll(() => answersOf(caller, ['legacy']), SLOWLY).toEqual([both]);
    await expect.poll(() => answersOf('caller', ['legacy.meshed', 'door.meshed'], 'plain'), SLOWLY).toEqual([both, both]);
    await expect.poll(() => sh('kubectl -n meshed events --for service/legacy'), SLOWLY).toContain('PartlyMeshed');
    await apply('meshed', resource('ServiceDefaults', 'legacy', { mutualTLSMode: 'strict' }));
    await expect.poll(() => answersOf('caller', ['legacy']), SLOWLY).toEqual(['legacy-new 8080']);
    await sh('kubectl -n meshed delete gateway/door httproute/door');
  });

  it('are examined with nothing but a kubeconfig', async () => {
    const parentRefs = [{ group: '', kind: 'Service', name: 'till', port: 81 }];
    await apply(
      'meshed',
      manifest('HTTPRoute', 'lost', { parentRefs }, 'gateway.networking.k8s.io/v1'),
      resource('ServiceSplitter', 'till', { splits: [{ weight: 100 }] }),
      service('till'),
      service('consul', { selector: { app: 'till' }, clusterIP: 'None' }),
      service('empty'),
      pod('till', { listeners: WEB }),
    );
    const explain = async (words: string): Promise<string> => {
      const { code, stdout, stderr } = await cluster.attempt(`${FROM_LAPTOP} explain ${words}`);
      return `${stdout}${stderr}exit ${code}`;
    };
    expect(await explain('meshed/caller till')).toMatch(/calls as "caller"[^]*Intentions allow[^]*exit 0$/);
    expect(await explain('meshed/stranger till:80')).toMatch(/! Intentions deny[^]*name: stranger, namespace: meshed[^]*exit 2$/);
    expect(await explain('plain/caller till.meshed')).toMatch(/! "till" accepts only mutual TLS[^]*exit 2$/);
    expect(await explain('meshed/caller empty')).toMatch(/! The Service meshed\/empty leads to no pod[^]*exit 2$/);
    expect(await explain('meshed/missing till')).toMatch(/! No pod runs for meshed\/missing/);
    const page = await sh(`coproc { exec ${FROM_LAPTOP} ui -no-browser -port 8555; }; ui=$!; read -r _ <&$COPROC
      curl -s 127.0.0.1:8555/ui/ || true; kill $ui; wait $ui`);
    expect(page).toContain('<title>');
    const refused = /Pod meshed\/till: .*"consul"[^]*ServiceSplitter meshed\/till: [^]*kubectl -n meshed describe httproute lost/;
    await expect.poll(async () => (await cluster.attempt(`${FROM_LAPTOP} doctor`)).stdout, SLOWLY).toMatch(refused);
    expect(await lictor('doctor || true')).toMatch(refused);
    const inSidecar = 'kubectl -n meshed exec stranger -c consul-dataplane -- lictor troubleshoot proxy -upstream-ip 240.0.9.9';
    expect(await sh(inSidecar)).toContain('lictor kubernetes explain');
    await sh('kubectl -n meshed delete servicesplitter/till httproute/lost');
  });

  it('get 403 without an intention at ports that name HTTP, which `top` shows, and never the answer of another port', async () => {
    const ports = [
      { name: 'http', port: 80, targetPort: 8080 },
      { name: 'admin', port: 90, targetPort: 9090, appProtocol: 'http' },
    ];
    const secret = pod('secret', { listeners: [{ port: 8080 }, { port: 9090 }] });
    await apply('meshed', service('secret', { ports }), secret);
    await expect.poll(() => call('stranger', 'http://secret/'), SLOWLY).toContain('403 Forbidden');
    await expect.poll(() => lictor('top -once'), SLOWLY).toMatch(/^stranger +secret +http /m);
    expect(await sh('kubectl -n meshed logs stranger -c consul-dataplane')).toContain('the intentions deny a call');
    await expect.poll(async () => call('stranger', `http://${await addressOf('secret')}:8080/`), SLOWLY).toContain('403 Forbidden');
    expect(await lictor('intention suggest')).toMatch(/These calls are denied[^]*^stranger +secret /m);
    await apply('meshed', allow('secret', 'stranger'));
    await expect.poll(() => call('stranger', 'http://secret/'), SLOWLY).toBe('secret 8080');
    expect(await call('stranger', 'http://secret:90/')).toContain('403 Forbidden');
  });

  it('keep their session affinity, their slow answers and their metrics', async () => {
    const annotations = { 'prometheus.io/scrape': 'true', 'prometheus.io/port': '9100', 'prometheus.io/path': '/stats' };
    const pods = ['sticky-0', 'sticky-1'].map((name) => pod(name, { listeners: [...WEB, { port: 9100 }], annotations }));
    await apply(
      'meshed',
      service('sticky', { sessionAffinity: 'ClientIP' }),
      resource('ServiceDefaults', 'sticky', { protocol: 'http' }),
      ...pods,
    );
    for (const caller of ['caller', 'envoy']) await expect.poll(() => call(caller, 'http://sticky/'), SLOWLY).toMatch(/^sticky/);
    const slow = Promise.all(['caller', 'envoy'].map((caller) => call(caller, 'http://sticky/cgi-bin/slow')));
    for (const caller of ['caller', 'envoy'])
      expect(await answersOf(caller, ['sticky'])).toEqual([expect.stringMatching(/^sticky-\d 8080$/)]);
    const place = String.raw`{.status.podIP}:{.metadata.annotations.prometheus\.io/port}{.metadata.annotations.prometheus\.io/path}`;
    const page = await sh(`kubectl -n meshed get pod sticky-0 -o jsonpath='${place}'`);
    expect(await call('caller', `http://${page}`, 'plain')).toContain('app_up 1');
    expect(await call('caller', `http://${await addressOf('sticky-0')}:9100/stats`, 'plain')).not.toContain('app_up');
    expect(await slow).toEqual(['late', 'late']);
  });

  it('keep their identity and lose no call when a release moves a selector', async () => {
    const colours = ['blue', 'green'];
    const pods = colours.map((colour) =>
      pod(colour, { listeners: WEB, labels: { app: 'shop', colour }, spec: { serviceAccountName: 'shop' } }),
    );
    const services = [service('shop', { selector: { colour: 'blue' } }), service('preview', { selector: { colour: 'green' } })];
    await apply(
      'meshed',
      manifest('ServiceAccount', 'shop'),
      ...services,
      service('stock'),
      allow('stock', 'shop'),
      ...pods,
      pod('stock', { listeners: WEB }),
    );
    const ofStock = (): Promise<string[]> => Promise.all(colours.map((colour) => call(colour, 'http://stock/')));
    await expect.poll(ofStock, SLOWLY).toEqual(['stock 8080', 'stock 8080']);
    await expect.poll(() => answersOf('caller', ['shop', 'preview']), SLOWLY).toEqual(['blue 8080', 'green 8080']);
    const calls = inPod(
      'caller',
      'until [ -e /tmp/stop ]; do timeout 30 wget -qO- http://shop/ 2>&1; touch /tmp/begun; usleep 10000; done | sort -u',
    );
    await inPod('caller', 'until [ -e /tmp/begun ]; do usleep 10000; done');
    await apply('meshed', service('shop', { selector: { colour: 'green' } }));
    await expect.poll(() => answersOf('caller', ['shop']), SLOWLY).toEqual(['green 8080']);
    await inPod('caller', 'touch /tmp/stop');
    expect(await calls).toBe('blue 8080\ngreen 8080');
    expect(await ofStock()).toEqual(['stock 8080', 'stock 8080']);
  });

  it('are reached by a Service without a selector, whose slice moves from one to the other', async () => {
    const members = ['store-0', 'store-1'];
    await apply(
      'meshed',
      service('primary', { selector: undefined }),
      ...members.map((name) => pod(name, { listeners: [{ port: 5432 }] })),
    );
    for (const member of members) {
      const slice = {
        apiVersion: 'discovery.k8s.io/v1',
        kind: 'EndpointSlice',
        metadata: { name: 'primary', labels: { 'kubernetes.io/service-name': 'primary' } },
        addressType: 'IPv4',
        ports: [{ name: '', port: 5432 }],
        endpoints: [{ addresses: [await addressOf(member)] }],
      };
      await apply('meshed', slice);
      for (const caller of ['caller', 'envoy']) await expect.poll(() => answersOf(caller, ['primary']), SLOWLY).toEqual([`${member} 5432`]);
    }
  });

  it('start under a quota on limits and a LimitRange', async () => {
    const range = { type: 'Container', default: { memory: '32Mi' }, max: { memory: '200Mi' }, maxLimitRequestRatio: { memory: '2' } };
    await apply(
      'limited',
      manifest('ResourceQuota', 'team', { hard: { 'limits.cpu': '2' } }),
      manifest('LimitRange', 'team', { limits: [range] }),
    );
    await sh(`kubectl -n limited wait --for=jsonpath='{.status.hard}' resourcequota/team ${WAIT}`);
    await apply('limited', pod('small', { container: { resources: { limits: { cpu: '100m' } } } }));
    const limits = await sh(`kubectl -n limited get pod small -o jsonpath='{.spec.initContainers[0].resources.limits}'`);
    expect(JSON.parse(limits)).toEqual({ cpu: '500m', memory: '200Mi' });
  });

  it('show in the metrics of the controller', async () => {
    const address = await sh(
      `kubectl -n lictor get endpointslices -l kubernetes.io/service-name=lictor-controller -o jsonpath='{..addresses[0]}'`,
    );
    const page = await call('caller', `http://${address}:9444/metrics`, 'plain');
    expect(page).toMatch(/^lictor_controller_leader 1$/m);
    expect(page).toMatch(/^lictor_controller_queue_depth\{part="pods"\} \d+$/m);
    expect(page).toMatch(/^lictor_controller_webhook_duration_ms_count\{.*result="allowed"\} [1-9]/m);
  });
});
