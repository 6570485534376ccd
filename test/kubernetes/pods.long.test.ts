import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { FakeClock } from '@lictor/base/testing';
import {
  DEPLOYMENTS,
  GRACE_MS,
  GROUP,
  NODES,
  type Pod,
  PODS,
  type PodSketch,
  podWith,
  registerPods,
  ROUND_MS,
  runningAt,
  SECRETS,
  SERVICE_ACCOUNTS,
  SERVICES,
  serviceWith,
  TOKEN_AUDIENCE,
  virtualIpsOf,
} from '@lictor/kubernetes/internal/testing';
import type { ApiToken, LictorClient } from '@lictor/sdk';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { hasKubernetes, Rig, type TestContext } from './support/rig.ts';

const METHOD = 'lictor-k8s-auth-method';
const REVIEWER = { namespace: 'lictor', name: 'lictor-auth-method' };

describe.runIf(hasKubernetes())('pods in the catalog', () => {
  const rig = new Rig();
  let servers: LictorClient;
  let clock: FakeClock;
  let addresses = 0;

  beforeAll(async () => {
    servers = rig.cluster.agent.client;
    await rig.kube.create(SERVICE_ACCOUNTS, { metadata: REVIEWER });
    const rules = [
      { apiGroups: ['authentication.k8s.io'], resources: ['tokenreviews'], verbs: ['create'] },
      { apiGroups: [''], resources: ['serviceaccounts'], verbs: ['get'] },
    ];
    const metadata = { name: 'reviewer' };
    await rig.plane.write('POST', '/apis/rbac.authorization.k8s.io/v1/clusterroles', { metadata, rules });
    await rig.plane.write('POST', '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', {
      metadata,
      roleRef: { kind: 'ClusterRole', ...metadata },
      subjects: [{ kind: 'ServiceAccount', ...REVIEWER }],
    });
    await Promise.all([writeReviewerSecret(), addNode('n1')]);
  });

  async function accountToken(namespace: string, account: string, audiences: readonly string[] = []): Promise<string> {
    const path = `/api/v1/namespaces/${namespace}/serviceaccounts/${account}/token`;
    return (await rig.plane.write<{ status: { token: string } }>('POST', path, { spec: { audiences } })).status.token;
  }

  async function writeReviewerSecret(): Promise<string> {
    const token = await accountToken(REVIEWER.namespace, REVIEWER.name);
    const data = { token: btoa(token), 'ca.crt': readFileSync(join(rig.plane.folder, 'ca.pem'), 'base64') };
    await rig.kube.apply(SECRETS, { metadata: REVIEWER, data });
    return token;
  }

  async function addNode(name: string): Promise<void> {
    const labels = { 'topology.kubernetes.io/region': 'north', 'topology.kubernetes.io/zone': 'north-1' };
    await rig.kube.create(NODES, { metadata: { name, labels }, status: { conditions: [{ type: 'Ready', status: 'True' }] } });
  }

  async function addNamespace(): Promise<string> {
    const namespace = await rig.namespace();
    await rig.kube.create(SERVICE_ACCOUNTS, { metadata: { namespace, name: 'default' } });
    return namespace;
  }

  async function addPod(name: string, sketch: PodSketch): Promise<Pod> {
    const pod = podWith(name, { status: runningAt(`10.1.0.${++addresses}`), ...sketch });
    await rig.kube.create(PODS, { ...pod, spec: { ...pod.spec!, terminationGracePeriodSeconds: 0 } });
    return setStatus(pod, pod.status);
  }

  const setStatus = ({ metadata }: Pod, status: Pod['status']): Promise<Pod> => rig.kube.patch(PODS, metadata, { status }, 'status');

  /** Starts a leader's term, whose time stands still until a test moves it. */
  async function lead(values: object = {}): Promise<TestContext> {
    clock = new FakeClock();
    const context = rig.context(values, { clock });
    await registerPods(context, rig.plane.url);
    return context;
  }

  /** Moves the clock just enough for retries, and far less than a grace time. */
  const soon = <T>(read: () => Promise<T>) => expect.poll(() => clock.advance(20).then(read), { interval: 25 });
  /** Like `soon`, but lets the rounds come that compare everything with the servers. */
  const inARound = <T>(read: () => Promise<T>) => soon(() => clock.advance(ROUND_MS / 3).then(read));

  /** Returns the instances of a name as `ID STATUS`. */
  async function health(name: string): Promise<string[]> {
    const { value } = await servers.health.service(name);
    return value.map(({ Service, Checks }) => `${Service.ID} ${Checks.map(({ Status }) => Status).join()}`).sort();
  }

  const virtualIps = async (name: string) => (await servers.config.discoveryChain(name)).value.ManualVirtualIPs;
  const nodeNames = async () => (await servers.catalog.nodes()).value.map(({ Node }) => Node);
  const tokenIds = async () => (await servers.acl.tokens.list({ authMethod: METHOD })).value.map(({ AccessorID }) => AccessorID);
  const rulesOf = async (name: string) => (await servers.acl.bindingRules.list()).value.filter(({ BindName }) => BindName === name);

  async function logIn({ metadata: { namespace = '', name, uid = '' }, spec }: Pod, audience = TOKEN_AUDIENCE): Promise<ApiToken> {
    const BearerToken = await accountToken(namespace, spec?.serviceAccountName ?? '', [audience]);
    return servers.acl.login({ AuthMethod: METHOD, BearerToken, Meta: { pod: `${namespace}/${name}`, 'pod-uid': uid } });
  }

  it('follows a pod from its address to its deletion', async () => {
    await lead();
    const namespace = await addNamespace();
    const service = await rig.kube.create(SERVICES, serviceWith('web', {}, { namespace }));
    const pod = await addPod('web-1', { namespace, status: runningAt('10.2.0.1', false), metadata: { finalizers: ['example.com/stay'] } });
    await soon(() => health('web')).toEqual(['web-1-web critical']);
    const [sidecar] = (await servers.health.connect('web')).value;
    expect(sidecar).toMatchObject({
      Node: { Node: 'n1-virtual', Address: '192.168.0.1', Meta: { 'synthetic-node': 'true' } },
      Service: {
        ID: 'web-1-web-sidecar-proxy',
        Address: '10.2.0.1',
        Port: 20_000,
        Meta: { 'pod-uid': pod.metadata.uid, 'k8s-namespace': namespace, 'k8s-service-name': 'web' },
        Locality: { Region: 'north', Zone: 'north-1' },
        TaggedAddresses: { virtual: { Address: service.spec?.clusterIP, Port: 80 } },
        Proxy: { Mode: 'transparent', LocalServicePort: 8080 },
      },
      Checks: [{ CheckID: `${namespace}/web-1-web-sidecar-proxy`, Type: 'kubernetes-readiness' }],
    });
    await soon(() => virtualIps('web')).toEqual([service.spec?.clusterIP]);
    await setStatus(pod, runningAt('10.2.0.1'));
    await soon(() => health('web')).toEqual(['web-1-web passing']);
    await rig.kube.delete(PODS, pod.metadata);
    await soon(() => health('web-sidecar-proxy')).toEqual(['web-1-web-sidecar-proxy critical']);
    await rig.kube.patch(PODS, pod.metadata, { metadata: { finalizers: null } });
    await soon(nodeNames).not.toContain('n1-virtual');
  });

  it("lets only a pod's account log in, and only with a token for Lictor", async () => {
    await lead();
    const [namespace, other] = [await addNamespace(), await addNamespace()];
    const annotations = { [`${GROUP}/service-name`]: 'x" or serviceaccount.name != "' };
    await rig.kube.create(SERVICE_ACCOUNTS, { metadata: { namespace, name: 'till', annotations } });
    await rig.kube.create(SERVICE_ACCOUNTS, { metadata: { namespace: other, name: 'till' } });
    const pod = await addPod('till-1', { namespace, account: 'till' });
    await soon(() => health('till')).toHaveLength(1);
    expect((await logIn(pod)).ServiceIdentities).toEqual([{ ServiceName: 'till' }]);
    await expect(logIn(pod, 'vault')).rejects.toThrow('audience');
    await expect(logIn(podWith('till-1', { namespace: other, account: 'till' }))).rejects.toThrow('no binding rule');
    await expect(logIn(podWith('till-1', { namespace }))).rejects.toThrow('no binding rule');

    const renewed = await writeReviewerSecret();
    await soon(async () => (await servers.acl.authMethods.read(METHOD)).value.Config?.['ServiceAccountJWT']).toBe(renewed);
  });

  it.each([true, false])('refuses a name to a second namespace until it is free (ACLs: %s)', async (manageSystemACLs) => {
    const values = { global: { acls: { manageSystemACLs } } };
    const name = `cart${manageSystemACLs}`;
    const first = await lead(values);
    const [holder, second] = [await addNamespace(), await addNamespace()];
    const annotations = { 'connect-service': name };
    const old = await addPod('old', { namespace: holder, annotations });
    await soon(() => health(name)).toEqual([`old-${name} passing`]);
    const bystander = await addPod(`bystander${manageSystemACLs}`, { namespace: holder });
    await soon(() => health(bystander.metadata.name)).toHaveLength(1);
    const token = manageSystemACLs ? await logIn(bystander) : undefined;
    const refused = await addPod('refused', { namespace: second, annotations });
    const remedies = new RegExp(`^NameRefused: .* ${holder} holds it.*connectInject.sameName to "share" .* "prefix"`);
    await soon(() => rig.eventsOf(second, 'refused')).toEqual([expect.stringMatching(remedies)]);

    // The next leader sees only the refused pod, as in the middle of a rollout.
    first.stop();
    await rig.kube.delete(PODS, old.metadata);
    await lead(values);
    await soon(() => health(name)).toEqual([]);
    const next = await addPod('next', { namespace: holder, annotations });
    await soon(() => health(name)).toEqual([`next-${name} passing`]);
    expect(await rulesOf(name)).toHaveLength(Number(manageSystemACLs));

    await rig.kube.delete(PODS, next.metadata);
    await soon(() => health(name)).toEqual([]);
    await clock.advance(GRACE_MS);
    await inARound(() => health(name)).toEqual([`refused-${name} passing`]);
    if (token === undefined) return;
    expect(await tokenIds()).not.toContain(token.AccessorID);
    expect((await logIn(refused)).ServiceIdentities).toEqual([{ ServiceName: name }]);
    expect((await logIn(bystander)).ServiceIdentities).toEqual([{ ServiceName: bystander.metadata.name }]);
  });

  it('gives a name a suffix in a second namespace, which keeps it through a new leader and after the first has gone', async () => {
    const values = { connectInject: { sameName: 'suffix' } };
    const first = await lead();
    const [staging, prod] = [await addNamespace(), await addNamespace()];
    const old = await addPod('ledger', { namespace: staging });
    await soon(() => health('ledger')).toHaveLength(1);
    first.stop();

    const second = await lead(values);
    const caller = await addPod('clerk', { namespace: prod, annotations: { 'connect-service-upstreams': 'ledger:1234' } });
    const pod = await addPod('ledger', { namespace: prod });
    const suffixed = `ledger--${prod}`;
    await soon(() => health(suffixed)).toHaveLength(1);
    expect((await logIn(old)).ServiceIdentities).toEqual([{ ServiceName: 'ledger' }]);
    expect((await logIn(pod)).ServiceIdentities?.map(({ ServiceName }) => ServiceName).sort()).toEqual(['clerk', suffixed]);
    await soon(async () => (await servers.health.connect('clerk')).value[0]?.Service.Proxy.Upstreams?.[0]?.DestinationName).toBe(suffixed);
    second.stop();

    await rig.kube.delete(PODS, old.metadata);
    await lead(values);
    const records = async () => (await servers.kv.list('lictor/')).value.map(({ Key }) => Key.split('/').slice(3).join('/'));
    expect(await records()).toContain('namespaces/ledger');
    await inARound(records).not.toContain('namespaces/ledger');
    await setStatus(pod, runningAt(pod.status?.podIP ?? '', false));
    await soon(() => health(suffixed)).toEqual([`ledger-${suffixed} critical`]);
    for (const { metadata } of [caller, pod]) await rig.kube.delete(PODS, metadata);
    await soon(() => health(suffixed)).toEqual([]);
  });

  it('tells the doctor of a Deployment whose pods the webhook refuses, until it has pods', async () => {
    await lead();
    const [metadata, labels] = [{ namespace: await addNamespace(), name: 'typo' }, { app: 'typo' }];
    const template = { metadata: { labels }, spec: { containers: [{ name: 'app', image: 'app' }] } };
    await rig.kube.create(DEPLOYMENTS, { metadata, spec: { selector: { matchLabels: labels }, template } });
    const refusal = { type: 'ReplicaFailure', status: 'True', message: `admission webhook "inject-by-pod.${GROUP}" denied the request` };
    const recorded = async () => (await servers.kv.list('lictor/')).value.map(({ Value }) => Buffer.from(Value).toString()).join();
    await rig.kube.patch(DEPLOYMENTS, metadata, { status: { conditions: [refusal] } }, 'status');
    await inARound(recorded).toContain('describe deployment typo');
    await rig.kube.patch(DEPLOYMENTS, metadata, { status: { conditions: null } }, 'status');
    await inARound(recorded).not.toContain('typo');
  });

  it('lets namespaces share a name when the values say so', async () => {
    await lead({ connectInject: { sameName: 'share' } });
    const pods = [await addPod('twin', { namespace: await addNamespace() }), await addPod('twin', { namespace: await addNamespace() })];
    await soon(() => health('twin')).toEqual(['twin-twin passing', expect.stringMatching(/^twin-twin-\w{8} passing$/)]);
    for (const pod of pods) expect((await logIn(pod)).ServiceIdentities).toEqual([{ ServiceName: 'twin' }]);
    for (const { metadata } of pods) await rig.kube.delete(PODS, metadata);
    await soon(() => health('twin')).toEqual([]);
  });

  it('leaves an auth method alone that someone else has written', async () => {
    const first = await lead();
    await soon(async () => (await servers.acl.authMethods.list()).value).toHaveLength(1);
    first.stop();
    const { value: own } = await servers.acl.authMethods.read(METHOD);
    await servers.acl.authMethods.update(METHOD, { ...own, Description: 'of consul-k8s' });
    const { log } = await lead();
    await soon(async () => JSON.stringify(log.lines)).toContain('was not written by this controller');
    await servers.acl.authMethods.update(METHOD, own);
  });

  it('removes the instances of a lost node, of a finished pod and of a pod whose address is taken', async () => {
    await lead();
    const namespace = await addNamespace();
    await addNode('n2');
    const annotations = { 'connect-service': 'db' };
    await addPod('a', { namespace, annotations, node: 'n2', status: { ...runningAt('10.3.0.1'), startTime: '2026-01-01T00:00:00Z' } });
    await soon(() => health('db')).toEqual(['a-db passing']);
    const setNode = (status: string) =>
      rig.kube.patch(NODES, { name: 'n2' }, { status: { conditions: [{ type: 'Ready', status }] } }, 'status');
    await setNode('Unknown');
    await soon(nodeNames).not.toContain('n2-virtual');
    await setNode('True');
    await soon(() => health('db')).toEqual(['a-db passing']);
    const later = await addPod('b', { namespace, annotations, status: { ...runningAt('10.3.0.1'), startTime: '2026-01-01T00:01:00Z' } });
    await soon(() => health('db')).toEqual(['b-db passing']);
    await rig.kube.delete(NODES, { name: 'n2' });
    await setStatus(later, { phase: 'Succeeded' });
    await soon(() => health('db')).toEqual([]);
  });

  it('registers gateways with the permissions of their kinds', async () => {
    await lead();
    const namespace = await addNamespace();
    const addGateway = async (kind: string, annotations = {}, where = 'lictor'): Promise<Pod> => {
      await rig.kube.create(SERVICE_ACCOUNTS, { metadata: { namespace: where, name: kind } });
      return addPod(kind, {
        namespace: where,
        account: kind,
        annotations: { 'gateway-kind': kind, 'connect-service': kind, ...annotations },
      });
    };
    const wan = { 'gateway-wan-address-source': 'NodeIP', 'gateway-wan-port': '443' };
    const [mesh, terminating] = [await addGateway('mesh-gateway', wan), await addGateway('terminating-gateway')];
    const [api] = [await addGateway('api-gateway', {}, namespace), await addGateway('ingress-gateway')];
    for (const kind of ['mesh', 'terminating', 'api', 'ingress']) await soon(() => health(`${kind}-gateway`)).toHaveLength(1);
    const [{ Service } = { Service: {} }] = (await servers.health.service('mesh-gateway')).value;
    expect(Service).toMatchObject({ Kind: 'mesh-gateway', TaggedAddresses: { wan: { Address: '192.168.0.1', Port: 443 } } });
    const { ServiceIdentities, TemplatedPolicies, Policies } = await logIn(api);
    expect([ServiceIdentities, TemplatedPolicies ?? [], Policies ?? []]).toMatchObject([[{ ServiceName: 'api-gateway' }], [], []]);
    const rulesOfToken = async ({ AccessorID }: ApiToken) =>
      (await servers.acl.tokens.readExpanded(AccessorID)).value.ExpandedPolicies?.[0]?.Rules;
    expect(await rulesOfToken(await logIn(mesh))).toContain('mesh = "write"');

    const token = await logIn(terminating);
    await servers.config.set({ Kind: 'terminating-gateway', Name: 'terminating-gateway', Services: [{ Name: 'bank' }, { Name: '*' }] });
    await inARound(() => rulesOfToken(token)).toBe('service "bank" { policy = "write" }');
  });

  it('reports what is wrong with a pod, and registers the others of its node', async () => {
    await lead();
    const namespace = await addNamespace();
    const tooMuch = Object.fromEntries(Array.from({ length: 64 }, (_, at) => [`service-meta-k${at}`, 'x']));
    const fat = await addPod('fat', { namespace, annotations: tooMuch });
    await addPod('typo', { namespace, annotations: { 'service-weight': 'heavy' } });
    await soon(() => health('typo')).toHaveLength(1);
    await soon(() => rig.eventsOf(namespace, 'typo')).toEqual([expect.stringMatching(/^InvalidAnnotation: .*service-weight/)]);
    await inARound(() => rig.eventsOf(namespace, 'fat')).toEqual([expect.stringMatching(/^NotRegistered: .*more than 64/)]);
    await rig.kube.delete(PODS, fat.metadata);
  });

  it('with 40 services, cleans up after an outage, writes nothing else, and repairs what is deleted', async () => {
    const first = await lead();
    const namespace = await addNamespace();
    await Promise.all(['n3', 'n4'].map(addNode));
    const names = Array.from({ length: 40 }, (_, at) => `s${at}`);
    const annotations = {
      'connect-service-upstreams': 'db:1234:dc2,prepared_query:q:1235,x.svc.east.peer:1236',
      'service-tags': 'v1',
      'enable-metrics': 'true',
      'proxy-config-map': '{"a":false,"b":{"c":[]}}',
    };
    const ports = [80, 90].map((port) => ({ name: `p${port}`, port, targetPort: 8000 + port }));
    const pods = await Promise.all(
      names.map(async (name, at) => {
        await rig.kube.create(SERVICES, serviceWith(name, at === 1 ? { ports, clusterIP: 'None' } : { ports }, { namespace }));
        return addPod(`${name}-1`, { namespace, annotations, node: at === 0 ? 'n4' : 'n3' });
      }),
    );
    await soon(async () => (await servers.health.node('n3-virtual')).value).toHaveLength(39 * 4);
    for (const name of names.slice(2)) await soon(() => virtualIps(name)).toHaveLength(1);
    await soon(() => health('s0')).toHaveLength(1);
    const [dead, living] = [await logIn(pods[0]!), await logIn(pods[1]!)];
    const Meta = { 'managed-by': 'consul-k8s-endpoints-controller', 'pod-uid': 'gone' };
    for (const [ID, marks] of Object.entries({ theirs: {}, far: { 'k8s-cluster-id': 'another' } })) {
      await servers.catalog.register({
        Node: 'n4-virtual',
        SkipNodeUpdate: true,
        Service: { ID, Service: 's0', Meta: { ...Meta, ...marks } },
      });
    }
    first.stop();

    await rig.kube.delete(PODS, pods[0]!.metadata);
    const requests = vi.spyOn(servers.http, 'stream');
    const second = await lead();
    await soon(() => health('s0')).toEqual(['far ', 'theirs ']);
    await soon(tokenIds).not.toContain(dead.AccessorID);
    expect(await tokenIds()).toContain(living.AccessorID);
    const reads = (path: string) => async () => requests.mock.calls.filter(([, asked]) => asked.endsWith(path)).length;
    await inARound(reads('/health/node/n3-virtual')).toBeGreaterThan(2);
    // The first leader may not have recorded its last virtual IPs. What the tests before have left is deleted meanwhile.
    const writes = requests.mock.calls.filter(([method, path]) => method === 'PUT' && !path.includes('/virtual-ips/'));
    expect(writes.map(([, path, options]) => `${path} ${JSON.stringify(options?.body)}`).filter((write) => !write.includes('s0'))).toEqual(
      [],
    );
    requests.mockRestore();

    const assigned = await virtualIps('s2');
    await servers.catalog.deregister({ Node: 'n3-virtual' });
    await servers.acl.authMethods.delete(METHOD);
    await inARound(async () => (await servers.health.node('n3-virtual')).value).toHaveLength(39 * 4);
    await inARound(() => virtualIps('s2')).toEqual(assigned);
    await inARound(() => virtualIps('s3')).toHaveLength(1);
    await inARound(() => rulesOf('s2')).toHaveLength(1);

    // A resolver keeps the address of its Service when the pods have gone, so that calls fail over.
    const kept = (await virtualIps('s3'))!.map((address) => ({ name: 's3', address, isNamesake: true }));
    await servers.config.set({ Kind: 'service-resolver', Name: 's3' });
    const resolvers = virtualIpsOf(second).addSource();
    resolvers.replace(kept, []);
    resolvers.complete();
    await rig.kube.delete(PODS, pods[3]!.metadata);
    await soon(() => health('s3')).toEqual([]);

    await servers.http.write('PUT', '/v1/internal/service-virtual-ip', { Service: 's2', ManualVIPs: [...assigned!, '172.16.0.1'] });
    await servers.config.set({ Kind: 'service-defaults', Name: 's2' });
    await rig.kube.delete(SERVICES, { namespace, name: 's2' });
    await inARound(() => virtualIps('s2')).toEqual(['172.16.0.1']);
    await inARound(() => rulesOf('s0')).toEqual([]);
    expect(await virtualIps('s3')).toHaveLength(1);
  });
});
