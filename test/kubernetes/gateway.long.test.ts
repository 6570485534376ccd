import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { systemClock, systemRandom } from '@lictor/base/system';
import { FakeClock } from '@lictor/base/testing';
import { connectToKubernetes } from '@lictor/kubernetes';
import {
  type Condition,
  type ControllerContext,
  createAuthority,
  dataplaneContainer,
  type Deployment,
  DEPLOYMENTS,
  DISCOVERY_INTERVAL_MS,
  type Gateway,
  GATEWAY_PERMISSIONS,
  type GatewayClass,
  GROUP,
  type KubeObject,
  NAMESPACES,
  NameTable,
  planPod,
  type Pod,
  PODS,
  readClusterId,
  recordPrefixOf,
  resourceType,
  type Route,
  runGateways,
  SECRETS,
  SERVICE_ACCOUNTS,
  SERVICES,
  settingsWith,
} from '@lictor/kubernetes/internal/testing';
import type { LictorClient } from '@lictor/sdk';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { BIN } from '../support/control-plane.ts';
import { run } from '../support/process.ts';
import { CHART } from './support/chart.ts';
import { hasKubernetes, Rig, type TestContext } from './support/rig.ts';

const API = 'gateway.networking.k8s.io';
const CLASSES = resourceType<GatewayClass>(`${API}/v1`, 'GatewayClass', 'gatewayclasses');
const GATEWAYS = resourceType<Gateway>(`${API}/v1`, 'Gateway');
// The manifests of consul-k8s's users have this version.
const HTTP_ROUTES = resourceType<Route>(`${API}/v1beta1`, 'HTTPRoute');
const TCP_ROUTES = resourceType<Route>(`${API}/v1alpha2`, 'TCPRoute');
const DEFINITIONS = resourceType('apiextensions.k8s.io/v1', 'CustomResourceDefinition');
const PATIENCE = { timeout: 60_000, interval: 50 };
const HTTP = { name: 'http', port: 80, protocol: 'HTTP' };
const RESTRICTED = { 'pod-security.kubernetes.io/enforce': 'restricted' };

describe.runIf(hasKubernetes())('gateways', () => {
  const rig = new Rig();
  const soon = <T>(read: () => Promise<T>) => expect.poll(read, PATIENCE);
  let servers: LictorClient;
  let controllerConfig: string;

  async function tool(program: string, args: readonly string[], input = ''): Promise<string> {
    const env = { KUBECONFIG: rig.kubeconfig, HOME: rig.plane.folder };
    const { code, stdout, stderr } = await run(join(BIN, program), args, { env, input });
    if (code !== 0) throw new Error(stderr);
    return stdout;
  }

  const render = (values: object, ...flags: string[]): Promise<string> =>
    tool('helm', ['template', 'lictor', CHART, '--namespace=lictor', '--values=-', ...flags], JSON.stringify(values));

  /** Starts a leader's term with no more than the permissions that the part states. */
  function lead(deps: Partial<ControllerContext> = {}): TestContext {
    const kube = connectToKubernetes(controllerConfig, {});
    const context = rig.context(
      { connectInject: { apiGateway: { managedGatewayClass: { serviceType: 'ClusterIP' } } } },
      { kube, ...deps },
    );
    onTestFinished(() => kube.close());
    runGateways(context).catch((error: unknown) => expect(context.signal.aborted, String(error)).toBe(true));
    return context;
  }

  /** Creates a namespace with a Gateway of the same name. */
  async function addGateway(listeners: Gateway['spec']['listeners'] = [HTTP], gatewayClassName = 'consul') {
    const name = await rig.namespace();
    const metadata = { namespace: name, name };
    await rig.kube.patch(NAMESPACES, { name }, { metadata: { labels: RESTRICTED } });
    await rig.kube.create(GATEWAYS, { metadata, spec: { gatewayClassName, listeners } });
    return metadata;
  }

  /** Creates a Service whose name the namespace holds, as if it had pods in the mesh. */
  async function addBackend(namespace: string, name: string, Protocol = 'http'): Promise<void> {
    await rig.kube.create(SERVICES, { metadata: { namespace, name }, spec: { selector: { app: name }, ports: [{ port: 80 }] } });
    await servers.kv.put(recordPrefixOf('names', await readClusterId(rig.context())) + name, namespace);
    await servers.config.set({ Kind: 'service-defaults', Name: name, Protocol });
  }

  async function addRoute(type: typeof HTTP_ROUTES, gateway: KubeObject['metadata'], rules: readonly object[], spec: object = {}) {
    const metadata = { namespace: gateway.namespace ?? '', name: 'route' };
    await rig.kube.create(type, { metadata, spec: { parentRefs: [{ name: gateway.name }], rules, ...spec } });
    const reasons = async (): Promise<string[]> => reasonsOf((await rig.kube.get(type, metadata))?.status?.parents?.[0]?.conditions);
    return { metadata, reasons };
  }

  const reasonsOf = (conditions: readonly Condition[] = []): string[] => conditions.map(({ reason }) => reason);
  const gatewayReasons = async (name: KubeObject['metadata']) => reasonsOf((await rig.kube.get(GATEWAYS, name))?.status?.conditions);

  /** Returns the entries of a Gateway as their kinds, each with the reasons of the servers' own verdict on it. */
  async function entriesOf({ name }: KubeObject['metadata']): Promise<string[]> {
    const lists = await Promise.all(
      ['api-gateway', 'http-route', 'tcp-route', 'inline-certificate'].map((kind) => servers.config.list(kind)),
    );
    return lists
      .flatMap(({ value }) => value)
      .filter(({ Meta }) => Meta?.['k8s-namespace'] === name)
      .map(({ Kind, Status }) => {
        const conditions = (Status as { Conditions: { Reason: string }[] | null } | undefined)?.Conditions ?? [];
        return [Kind, ...new Set(conditions.map(({ Reason }) => Reason))].join(' ');
      });
  }

  const GATEWAY_ENTRY = 'api-gateway Accepted NoConflict ResolvedRefs';
  const ROUTE_ENTRY = 'http-route Accepted Bound';

  beforeAll(async () => {
    servers = rig.cluster.agent.client;
    const metadata = { name: 'controller' };
    const rules = GATEWAY_PERMISSIONS.cluster;
    await rig.kube.create(SERVICE_ACCOUNTS, { metadata: { ...metadata, namespace: 'lictor' } });
    await rig.plane.write('POST', '/apis/rbac.authorization.k8s.io/v1/clusterroles', { metadata, rules });
    const subjects = [{ kind: 'ServiceAccount', ...metadata, namespace: 'lictor' }];
    const binding = { metadata, roleRef: { kind: 'ClusterRole', ...metadata }, subjects };
    await rig.plane.write('POST', '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', binding);
    const path = '/api/v1/namespaces/lictor/serviceaccounts/controller/token';
    const { status } = await rig.plane.write<{ status: { token: string } }>('POST', path, { spec: {} });
    controllerConfig = rig.plane.kubeconfig('controller', { token: status.token });
  });

  it('start when Helm has installed the definitions, of which it replaces none', async () => {
    const clock = new FakeClock();
    lead({ clock });
    const foreign = parse(readFileSync(join(CHART, 'files/gateway-api/referencegrants.yaml'), 'utf8')) as KubeObject;
    const annotations = { ...foreign.metadata.annotations, [`${API}/bundle-version`]: 'v1.6.0' };
    await rig.kube.create(DEFINITIONS, { ...foreign, metadata: { name: foreign.metadata.name, annotations } });

    // Without controllers no hook would end, and without the webhooks the pods of this file are admitted.
    await tool('helm', ['install', 'lictor', CHART, '--namespace=lictor', '--no-hooks']);
    const manifest = await tool('helm', ['upgrade', 'lictor', CHART, '--namespace=lictor', '--dry-run=server']);
    expect(manifest.match(/(?<=^  name: )\w+(?=\.gateway\.networking)/gm)).toEqual([
      'backendtlspolicies',
      'gatewayclasses',
      'gateways',
      'grpcroutes',
      'httproutes',
      'listenersets',
      'tcproutes',
      'tlsroutes',
    ]);
    await tool('kubectl', ['delete', 'mutatingwebhookconfiguration,validatingwebhookconfiguration', 'lictor-controller']);
    const { metadata } = (await rig.kube.get(DEFINITIONS, foreign.metadata))!;
    expect([metadata.labels, metadata.annotations]).toEqual([undefined, annotations]);

    await soon(async () => {
      await clock.advance(DISCOVERY_INTERVAL_MS);
      return reasonsOf((await rig.kube.get(CLASSES, { name: 'consul' }))?.status?.conditions);
    }).toEqual(['Accepted']);
  });

  it('get entries that the servers accept, pods that meet the standard restricted, and statuses', async () => {
    lead();
    const tls = { certificateRefs: [{ name: 'site' }] };
    const https = { name: 'https', port: 443, protocol: 'HTTPS', hostname: '*.example.com', tls };
    const gateway = await addGateway([HTTP, https, { name: 'db', port: 5432, protocol: 'TCP' }]);
    const { namespace } = gateway;
    const { certificatePem, keyPem } = await createAuthority({ clock: systemClock, random: systemRandom });
    const data = { 'tls.crt': btoa(certificatePem), 'tls.key': btoa(keyPem.reveal()) };
    await rig.kube.create(SECRETS, { metadata: { namespace, name: 'site' }, type: 'kubernetes.io/tls', data });
    await Promise.all([addBackend(namespace, 'web'), addBackend(namespace, 'db', 'tcp')]);
    const backendRefs = ['web', 'canary'].map((name) => ({ name, port: 80 }));
    const web = await addRoute(HTTP_ROUTES, gateway, [{ backendRefs, timeouts: { request: '0s' } }]);
    const db = await addRoute(TCP_ROUTES, gateway, [{ backendRefs: [{ name: 'db', port: 80 }] }]);

    await soon(() => entriesOf(gateway)).toEqual([
      GATEWAY_ENTRY,
      ROUTE_ENTRY,
      ROUTE_ENTRY,
      'tcp-route Accepted Bound',
      'inline-certificate',
    ]);
    await soon(db.reasons).toEqual(['Accepted', 'ResolvedRefs']);
    await soon(web.reasons).toEqual(['Accepted', 'BackendNotFound']);
    await addBackend(namespace, 'canary');
    await soon(web.reasons).toEqual(['Accepted', 'ResolvedRefs']);
    await soon(async () => (await servers.config.list('service-defaults')).value.map(({ Name }) => Name)).toEqual(['canary', 'db', 'web']);

    await soon(() => rig.kube.get(DEPLOYMENTS, gateway)).toBeDefined();
    const pod = await createPodOf((await rig.kube.get(DEPLOYMENTS, gateway))!);
    expect(registrationOf(pod)).toMatchObject({
      Kind: 'api-gateway',
      Service: gateway.name,
      Proxy: { Config: { envoy_gateway_bind_addresses: { 'all-interfaces': { address: '0.0.0.0' } } } },
    });
    await rig.kube.patch(DEPLOYMENTS, gateway, { status: { replicas: 1, readyReplicas: 1, availableReplicas: 1 } }, 'status');
    await soon(() => gatewayReasons(gateway)).toEqual(['Accepted', 'Programmed']);
    expect((await rig.kube.get(GATEWAYS, gateway))?.status).toMatchObject({
      addresses: [{ type: 'IPAddress', value: (await rig.kube.get(SERVICES, gateway))?.spec?.clusterIP }],
      listeners: ['http', 'https', 'db'].map((name) => ({ name, attachedRoutes: 1 })),
    });

    await rig.kube.delete(GATEWAYS, gateway);
    await soon(() => entriesOf(gateway)).toEqual([]);
    await soon(web.reasons).toEqual([]);
    const types = [DEPLOYMENTS, SERVICES, SERVICE_ACCOUNTS];
    await soon(() => Promise.all(types.map((type) => rig.kube.get<KubeObject>(type, gateway)))).toEqual([undefined, undefined, undefined]);
  });

  it('are repaired, and lose the entries of what was deleted during an outage', async () => {
    const first = lead();
    const gateway = await addGateway();
    await addBackend(gateway.namespace, 'shop');
    const route = await addRoute(HTTP_ROUTES, gateway, [{ backendRefs: [{ name: 'shop', port: 80 }] }]);
    await soon(() => entriesOf(gateway)).toEqual([GATEWAY_ENTRY, ROUTE_ENTRY]);
    const targetPort = async (): Promise<unknown> => (await rig.kube.get(SERVICES, gateway))?.spec?.ports?.[0]?.targetPort;
    await soon(targetPort).toBe(80);

    await servers.config.delete('api-gateway', gateway.name);
    await rig.kube.patch(SERVICES, gateway, { spec: { ports: [{ name: 'http', port: 80, targetPort: 81 }] } });
    await soon(() => entriesOf(gateway)).toEqual([GATEWAY_ENTRY, ROUTE_ENTRY]);
    await soon(targetPort).toBe(80);
    await rig.kube.delete(SERVICES, gateway);
    await soon(targetPort).toBe(80);

    first.stop();
    await rig.kube.delete(HTTP_ROUTES, route.metadata);
    await servers.config.set({ Kind: 'http-route', Name: 'by-hand' });
    lead();
    await soon(() => entriesOf(gateway)).toEqual([GATEWAY_ENTRY]);
    expect((await servers.config.list('http-route')).value.map(({ Name }) => Name)).toContain('by-hand');
  });

  it("follow consul-k8s's own kinds", async () => {
    lead();
    const create = (kind: string, metadata: KubeObject['metadata'], spec: object, plural?: string): Promise<unknown> =>
      rig.kube.create(resourceType<KubeObject & { spec: object }>(`${GROUP}/v1alpha1`, kind, plural), { metadata, spec });
    const deployment = { defaultInstances: 2, resources: { limits: { cpu: 1, memory: '1Gi' } } };
    await create('GatewayClassConfig', { name: 'big' }, { serviceType: 'NodePort', deployment, mapPrivilegedContainerPorts: 2000 });
    const parametersRef = { group: GROUP, kind: 'GatewayClassConfig', name: 'big' };
    await rig.kube.create(CLASSES, { metadata: { name: 'big' }, spec: { controllerName: `${GROUP}/gateway-controller`, parametersRef } });
    const gateway = await addGateway([HTTP], 'big');
    const own = { namespace: gateway.namespace, name: 'own' };
    await servers.config.set({ Kind: 'service-defaults', Name: 'legacy', Protocol: 'http' });
    await create('MeshService', own, { name: 'legacy' });
    await create('RouteRetryFilter', own, { numRetries: 4 });
    await create('RouteTimeoutFilter', own, { requestTimeout: '2s' });
    const reference = (kind: string): object => ({ group: GROUP, kind, name: 'own' });
    const filters = ['RouteRetryFilter', 'RouteTimeoutFilter'].map((kind) => ({ type: 'ExtensionRef', extensionRef: reference(kind) }));
    await addRoute(HTTP_ROUTES, gateway, [{ filters, backendRefs: [reference('MeshService')] }]);

    const rule = { Filters: { RetryFilter: { NumRetries: 4 }, TimeoutFilter: { RequestTimeout: 2e9 } }, Services: [{ Name: 'legacy' }] };
    await soon(async () => (await servers.config.list('http-route')).value.find(({ Name }) => Name.startsWith(gateway.name))).toMatchObject(
      {
        Rules: [rule],
      },
    );
    await soon(async () => (await rig.kube.get(DEPLOYMENTS, gateway))?.spec?.replicas).toBe(2);
    await soon(async () => (await rig.kube.get(SERVICES, gateway))?.spec?.type).toBe('NodePort');

    const targetRef = { group: API, kind: 'Gateway', name: gateway.name };
    await create('GatewayPolicy', own, { targetRef, default: { jwt: { providers: [{ name: 'okta' }] } } }, 'gatewaypolicies');
    await soon(() => gatewayReasons(gateway)).toEqual(['ListenersNotValid', 'Invalid']);
    await soon(() => entriesOf(gateway)).toEqual([]);
  });

  it('of the chart meet the standard restricted, run the dataplane as sidecars do, and are registered', async () => {
    const values = {
      meshGateway: { enabled: true, wanAddress: { source: 'Static', static: 'mesh.example.com' }, annotations: '"a": "b"' },
      ingressGateways: {
        enabled: true,
        gateways: [{ name: 'public', replicas: 2, service: { ports: [{ port: 80 }] } }, { name: 'inner' }],
      },
      terminatingGateways: { enabled: true, defaults: { extraVolumes: [{ type: 'secret', name: 'db.tls' }] } },
    };
    const text = await render(values, '--show-only=templates/gateways.yaml');
    await rig.kube.patch(NAMESPACES, { name: 'lictor' }, { metadata: { labels: RESTRICTED } });
    await tool('kubectl', ['create', '--namespace=lictor', '--dry-run=server', '--filename=-'], text);
    const objects = parseAllDocuments(text).flatMap((document) => (document.toJS() as Deployment | null) ?? []);
    const pods = await Promise.all(objects.filter(({ kind }) => kind === 'Deployment').map(createPodOf));
    expect(pods.map(registrationOf)).toMatchObject([
      { Kind: 'mesh-gateway', Service: 'mesh-gateway', Port: 8443, TaggedAddresses: { wan: { Address: 'mesh.example.com', Port: 443 } } },
      { Kind: 'ingress-gateway', Service: 'public' },
      { Kind: 'ingress-gateway', Service: 'inner' },
      { Kind: 'terminating-gateway', Service: 'terminating-gateway' },
    ]);
    expect(objects.filter(({ kind }) => kind === 'Service')).toMatchObject([
      { spec: { type: 'LoadBalancer', ports: [{ port: 443, targetPort: 8443 }] } },
      { spec: { type: 'ClusterIP', ports: [{ port: 80, targetPort: 80 }] } },
      { spec: { ports: [{ port: 8080 }, { port: 8443 }] } },
    ]);
    const sidecar = dataplaneContainer(
      { settings: settingsWith(), serverCaPem: '' },
      { proxy: 'builtin', resources: { requests: {}, limits: {} } },
    );
    expect(pods[0]?.spec?.containers[0]?.args).toEqual(
      expect.arrayContaining(sidecar.args!.filter((flag) => !flag.startsWith('-ca-certs'))),
    );

    const twins = { ingressGateways: { enabled: true, gateways: [{ name: 'a' }, { name: 'a' }] } };
    await expect(render(twins)).rejects.toThrow('two gateways have the name a');
  });

  /** The API server admits the pod only if it meets the standard of its namespace. */
  function createPodOf({ metadata: { name, namespace = '' }, spec }: Deployment): Promise<Pod> {
    return rig.kube.create(PODS, { ...spec!.template, metadata: { ...spec!.template.metadata, namespace, name } });
  }

  function registrationOf(pod: Pod): unknown {
    const inputs = { services: [], node: undefined, holderOf: () => undefined, clusterId: 'any', settings: settingsWith() };
    const { instances, problems } = planPod(
      { ...pod, status: { podIP: '10.1.0.1' } },
      { ...inputs, names: new NameTable(inputs.settings) },
    );
    return problems[0] ?? instances[0];
  }
});
