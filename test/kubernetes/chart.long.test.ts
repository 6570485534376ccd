import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { FakeClock } from '@lictor/base/testing';
import { cleanUp, connectToKubernetes, isUninstalling, settingsSchema, setUp } from '@lictor/kubernetes';
import {
  createAuthority,
  DEPLOYMENTS,
  encodeData,
  GROUP,
  type KubeObject,
  LEASES,
  mustGetSecret,
  mustGetText,
  NAMESPACES,
  PODS,
  releaseLabels,
  renewServerCertificate,
  type ResourceType,
  resourceType,
  SECRETS,
  SERVICE_ACCOUNTS,
  SERVICES,
  settingsWith,
  withInstalledVersion,
} from '@lictor/kubernetes/internal/testing';
import { decode } from '@lictor/protocol/internal';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { BIN } from '../support/control-plane.ts';
import { type Finished, missingPrograms, run } from '../support/process.ts';
import { CHART, permissionsOfParts, type Rule } from './support/chart.ts';
import { hasKubernetes, Rig, type TestContext } from './support/rig.ts';

interface Manifest extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
  readonly rules?: readonly Rule[];
  readonly spec?: { readonly template?: object };
}

const HELM = join(BIN, 'helm');
const KUBECTL = join(BIN, 'kubectl');
const POLL = { timeout: 60_000 };
const EVERYTHING = {
  global: { peering: { enabled: true }, metrics: { enabled: true, enableAgentMetrics: true }, imagePullSecrets: [{ name: 'registry' }] },
  server: {
    affinity: 'nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [] } # {{ .Release.Name }}',
    tolerations: [{ operator: 'Exists' }],
    nodeSelector: 'disk: ssd',
    annotations: '"a": "b"',
    storageClass: 'fast',
    extraConfig: '{ "log_level": "debug" }',
    extraVolumes: [{ type: 'secret', name: 'more.config', load: true }],
    extraEnvironmentVars: { A: 1 },
  },
  connectInject: { disruptionBudget: { minAvailable: '50%' }, priorityClassName: 'high' },
  ui: { service: { type: 'NodePort', nodePort: { https: 30_443 }, additionalSpec: 'sessionAffinity: ClientIP' } },
  dns: { enabled: true },
  syncCatalog: { enabled: true },
};
const NOTHING = {
  global: { tls: { enabled: false }, acls: { manageSystemACLs: false }, gossipEncryption: { autoGenerate: false } },
  server: { replicas: 1 },
  connectInject: { enabled: false },
  ui: { enabled: false },
};

function template(values: object): Promise<Finished> {
  const flags = ['--namespace=lictor', '--kube-version=1.34.0', '--values=-'];
  return run(HELM, ['template', 'lictor', CHART, ...flags], { input: JSON.stringify(values) });
}

/** Returns the objects of a release, without the definitions of custom resources, which are large and have their own tests. */
async function render(values: object = {}): Promise<Manifest[]> {
  const { code, stdout, stderr } = await template(values);
  if (code !== 0) throw new Error(stderr);
  const documents = stdout.split(/^---$/m).filter((text) => !/^kind: CustomResourceDefinition$/m.test(text));
  return parseAllDocuments(documents.join('---')).flatMap((document) => (document.toJS() as Manifest | null) ?? []);
}

function find(objects: readonly Manifest[], kind: string, name: string): Manifest | undefined {
  return objects.find((object) => object.kind === kind && object.metadata.name.replace(/-[\da-f]{8}$/, '') === `lictor-${name}`);
}

function grantsOf(rules: readonly Rule[] = []): string[] {
  const grants = rules.flatMap(({ apiGroups, resources, verbs }) =>
    apiGroups.flatMap((group) => resources.flatMap((resource) => verbs.map((verb) => `${verb} ${resource}.${group}`))),
  );
  return [...new Set(grants)].toSorted();
}

describe.runIf(hasKubernetes() && missingPrograms(HELM, KUBECTL).length === 0)('the chart', () => {
  const rig = new Rig();
  let [defaults, everything, nothing]: [Manifest[], Manifest[], Manifest[]] = [[], [], []];
  beforeAll(async () => {
    [defaults, everything, nothing] = await Promise.all([render(), render(EVERYTHING), render(NOTHING)]);
  });

  function kubectl(words: string, objects: readonly object[] = []): Promise<Finished> {
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects });
    return run(KUBECTL, [`--kubeconfig=${rig.kubeconfig}`, `--cache-dir=${rig.plane.folder}/cache`, ...words.split(' ')], { input });
  }

  /** Returns a context in a new namespace that has only the rights of one of the chart's accounts. */
  async function contextOf(account: string, values: object = {}, namespace?: string): Promise<TestContext> {
    namespace ??= await rig.namespace();
    const name = `lictor-${account}`;
    const roles = defaults.filter(({ kind = '', metadata }) => metadata.name === name && /Role|ServiceAccount/.test(kind));
    const moved = JSON.stringify(roles).replaceAll('"namespace":"lictor"', `"namespace":"${namespace}"`);
    expect(await kubectl('apply --server-side --validate=false -f -', JSON.parse(moved) as object[])).toMatchObject({ code: 0 });
    const path = `/api/v1/namespaces/${namespace}/serviceaccounts/${name}/token`;
    const { status } = await rig.plane.write<{ status: { token: string } }>('POST', path, { spec: {} });
    const kube = connectToKubernetes(rig.plane.kubeconfig(`${namespace}-${account}`, status), {});
    onTestFinished(() => kube.close());
    // The API server learns of the bindings through a watch.
    for (const { kind, rules = [] } of roles.filter((role) => role.rules !== undefined)) {
      const [rule] = rules;
      const scope = kind === 'Role' ? { namespace } : {};
      const resourceAttributes = { ...scope, group: rule?.apiGroups[0], resource: rule?.resources[0], verb: rule?.verbs[0] };
      const spec = {
        user: `system:serviceaccount:${namespace}:${name}`,
        resourceAttributes: { ...resourceAttributes, name: 'lictor-controller' },
      };
      const review = () => rig.plane.write('POST', '/apis/authorization.k8s.io/v1/subjectaccessreviews', { spec });
      await expect.poll(review, POLL).toMatchObject({ status: { allowed: true } });
    }
    return rig.context({ ...values, release: { namespace } }, { kube });
  }

  async function namesIn(type: ResourceType, namespace?: string): Promise<string[]> {
    return (await rig.kube.list(type, namespace === undefined ? {} : { namespace })).items.map(({ metadata }) => metadata.name);
  }

  describe('as templates', () => {
    it('passes the lint', async () => {
      expect(await run(HELM, ['lint', '--strict', '--kube-version=1.34.0', CHART])).toMatchObject({ code: 0 });
    });

    it('gives objects that Kubernetes accepts, with pods that meet the standard "restricted"', async () => {
      await rig.kube.patch(NAMESPACES, { name: 'lictor' }, { metadata: { labels: { 'pod-security.kubernetes.io/warn': 'restricted' } } });
      const tryOut = (objects: readonly object[]) => kubectl('create --dry-run=server --warnings-as-errors -f -', objects);
      const careless = JSON.parse(JSON.stringify(find(defaults, 'Job', 'setup')).replace('"runAsNonRoot":true,', '')) as object;
      await expect.poll(async () => (await tryOut([careless])).stderr, POLL).toContain('would violate PodSecurity');
      for (const objects of [defaults, everything, nothing]) expect(await tryOut(objects)).toMatchObject({ code: 0, stderr: '' });
    });

    it('can be applied by kubectl, and again with other values', async () => {
      const namespace = await rig.namespace();
      for (const objects of [defaults, await render({ global: { image: 'lictor:next', logLevel: 'debug' } })]) {
        const local = objects.filter(({ metadata }) => metadata.namespace === 'lictor');
        const moved = local.map((object) => ({ ...object, metadata: { ...object.metadata, namespace } }));
        expect(await kubectl('apply -f -', moved)).toMatchObject({ code: 0, stderr: '' });
      }
    });

    it('is secure by default, and has no secret in it', () => {
      expect(JSON.parse(find(defaults, 'ConfigMap', 'server')?.data?.['chart.json'] ?? '')).toMatchObject({
        acl: { enabled: true, default_policy: 'deny' },
        tls: { internal_rpc: { verify_incoming: true, verify_outgoing: true, verify_server_hostname: true } },
        addresses: { http: '127.0.0.1', dns: '127.0.0.1' },
      });
      expect(JSON.stringify(find(defaults, 'StatefulSet', 'server'))).toContain('$(GOSSIP_KEY)');
      expect(find(defaults, 'Service', 'api')).toMatchObject({ spec: { ports: [{ port: 8502 }, { port: 8501 }] } });
      expect(defaults.filter(({ kind, data }) => kind === 'Secret' && data !== undefined)).toEqual([]);
    });

    it('gives the controller its settings, and restarts only the pods whose configuration has changed', async () => {
      const settingsOf = (objects: readonly Manifest[]) =>
        decode(settingsSchema, parse(find(objects, 'ConfigMap', 'controller')?.data?.['settings.json'] ?? ''));
      expect(settingsOf(defaults)).toEqual(settingsWith());
      expect(settingsOf(everything)).toEqual(settingsWith(EVERYTHING));
      const resources = { requests: { cpu: 0.5, memory: null }, limits: { memory: 268_435_456 } };
      const [again, ofServers, ofController] = await Promise.all([
        render(),
        render({ server: { extraConfig: { log_level: 'debug' } }, connectInject: { replicas: 3 } }),
        render({ connectInject: { sidecarProxy: { resources } } }),
      ]);
      expect(again).toEqual(defaults);
      const restarted = (objects: readonly Manifest[]): string[] =>
        objects
          .filter(({ kind }) => kind === 'StatefulSet' || kind === 'Deployment')
          .filter(({ spec }) => !defaults.some((before) => JSON.stringify(before.spec?.template) === JSON.stringify(spec?.template)))
          .map(({ metadata }) => metadata.name);
      expect([restarted(ofServers), restarted(ofController)]).toEqual([['lictor-server'], ['lictor-controller']]);
      expect(settingsOf(ofController).connectInject.sidecarProxy.resources).toEqual({
        requests: { cpu: '0.5' },
        limits: { memory: '268435456' },
      });
    });

    it('grants the controller what its parts state, and nothing for parts that are off', async () => {
      const parts = Object.entries(await permissionsOfParts());
      const expectRoles = (objects: readonly Manifest[], isOn: RegExp): void => {
        const needed = parts.filter(([name]) => isOn.test(name)).map(([, permissions]) => permissions);
        expect(grantsOf(find(objects, 'ClusterRole', 'controller')?.rules)).toEqual(grantsOf(needed.flatMap(({ cluster }) => cluster)));
        expect(grantsOf(find(objects, 'Role', 'controller')?.rules)).toEqual(grantsOf(needed.flatMap(({ namespace }) => namespace)));
      };
      expectRoles(everything, /^(?!install\.)/);
      expectRoles(defaults, /^(?!install\.|sync|resources\.peering)/);
      expectRoles(nothing, /^(api|webhook)$/);
      const ofWebhooks = defaults.flatMap(({ rules = [] }) => rules).filter(({ apiGroups }) => apiGroups[0]?.startsWith('admission'));
      expect(ofWebhooks).toMatchObject([{ resourceNames: ['lictor-controller'] }, { resourceNames: ['lictor-controller'] }]);
    });

    it('names the field of each typing error', async () => {
      const { stderr } = await template({
        global: { acl: {}, tls: { enabled: null } },
        server: { replicas: 'three' },
        connectInject: { proxy: 'nginx', resources: { request: {} } },
      });
      expect(stderr).toContain("at '/global': additional properties 'acl' not allowed");
      expect(stderr).toContain("at '/global/tls': missing property 'enabled'");
      expect(stderr).toContain("at '/server/replicas': got string, want integer");
      expect(stderr).toContain("at '/connectInject/proxy': value must be one of 'builtin', 'envoy'");
      expect(stderr).toContain("at '/connectInject/resources': additional properties 'request' not allowed");
      expect((await template({ server: { extraConfig: 'log_level = "debug"' } })).stderr).toContain(
        'server.extraConfig is not a JSON object',
      );
    });

    it("explains the values of Consul's chart that do not apply, and accepts those that ask for nothing", async () => {
      const { stderr } = await template({
        global: { enabled: true, enableConsulNamespaces: false, tls: { caCert: { secretName: 'ca' } }, imageK8S: 'other' },
        client: { enabled: true },
        server: { enabled: false, connect: true, image: null },
        connectInject: { cni: { enabled: false, logLevel: 'info' } },
      });
      expect(stderr.split('\n').filter((line) => line.startsWith('- '))).toEqual([
        '- client does not apply: pods need no client agents, because their sidecars call the servers',
        '- global.imageK8S does not apply: global.image is the one image of all parts',
        '- global.tls.caCert needs global.tls.caKey or server.serverCert',
        '- server.enabled does not apply: the chart always runs its own servers, with the mesh on and with verified TLS between them',
      ]);
    });
  });

  describe('in its setup', () => {
    it('creates each Secret once, also when two Jobs run together', async () => {
      const context = await contextOf('setup');
      const { namespace } = context.settings.release;
      await Promise.all([setUp(context), setUp(context)]);
      const { items: first } = await rig.kube.list(SECRETS, { namespace });
      expect(first.map(({ metadata }) => metadata.name)).toEqual(
        ['bootstrap-acl-token', 'ca', 'gossip-encryption-key', 'server-cert'].map((name) => `lictor-${name}`),
      );
      const [, authority, , server] = first;
      expect(server?.data?.['ca.crt']).toBe(authority?.data?.['tls.crt']);
      await setUp({ ...context, settings: settingsWith({ release: { namespace }, global: { datacenter: 'other' } }) });
      expect((await rig.kube.list(SECRETS, { namespace })).items).toEqual(first);
    });

    it('notes the version that has installed a release, which an upgrade keeps', async () => {
      const context = await contextOf('controller');
      const { namespace } = context.settings.release;
      const versionWith = async (compatibilityVersion: string): Promise<string> => {
        await setUp({ ...context, kube: rig.kube });
        const settings = settingsWith({ release: { namespace }, connectInject: { compatibilityVersion } });
        const { connectInject } = await withInstalledVersion(settings, context.kube);
        return `${connectInject.compatibilityVersion} ${connectInject.sameName}`;
      };
      expect(await versionWith('')).toBe('0.3 suffix');
      await rig.kube.patch(SECRETS, { namespace, name: 'lictor-ca' }, { metadata: { annotations: null } });
      expect([await versionWith(''), await versionWith('0.3')]).toEqual(['0.2 refuse', '0.3 refuse']);
    });

    it("uses the user's Secrets, and names one that it cannot use", async () => {
      const tls = { caCert: { secretName: 'own', secretKey: 'crt' }, caKey: { secretName: 'own' } };
      const acls = { bootstrapToken: { secretName: 'admin', secretKey: 'id' } };
      const context = await contextOf('setup', { global: { tls, acls, gossipEncryption: { secretName: 'own', secretKey: 'gossip' } } });
      const { namespace } = context.settings.release;
      await expect(setUp(context)).rejects.toThrow(`the Secret ${namespace}/own does not exist`);
      const { certificatePem, keyPem } = await createAuthority(context);
      const gossip = Buffer.alloc(32).toString('base64');
      const metadata = { namespace, name: 'own' };
      await rig.kube.create(SECRETS, {
        metadata,
        data: encodeData({ crt: certificatePem, 'tls.key': keyPem.reveal(), gossip: `${gossip}\n` }),
      });
      await expect(setUp(context)).rejects.toThrow(`the key gossip of the Secret ${namespace}/own must be a key from`);
      await rig.kube.patch(SECRETS, metadata, { data: encodeData({ gossip }) });
      await setUp(context);
      expect(await namesIn(SECRETS, namespace)).toEqual(['admin', 'lictor-ca', 'lictor-server-cert', 'own']);
      const issued = mustGetText(await mustGetSecret(rig.kube, { namespace, name: 'lictor-server-cert' }), 'tls.crt');
      expect(new X509Certificate(issued).verify(new X509Certificate(certificatePem).publicKey)).toBe(true);
    });

    it("leaves the servers' certificate to the controller, which renews it", async () => {
      const context = await contextOf('controller');
      const name = { namespace: context.settings.release.namespace, name: 'lictor-server-cert' };
      const lastYear = new FakeClock(Date.now() - 300 * 24 * 3_600_000);
      await setUp({ ...context, kube: rig.kube, clock: lastYear });
      const daysLeft = async (): Promise<number> =>
        (new X509Certificate(mustGetText(await mustGetSecret(rig.kube, name), 'tls.crt')).validToDate.getTime() - Date.now()) / 86_400_000;
      expect(await daysLeft()).toBeLessThan(66);
      void renewServerCertificate(context);
      await expect.poll(daysLeft, POLL).toBeGreaterThan(364);
    });
  });

  describe('in its cleanup', () => {
    const DEFINITIONS = resourceType('apiextensions.k8s.io/v1', 'CustomResourceDefinition');
    const MESHES = resourceType(`${GROUP}/v1`, 'Mesh', 'meshes');
    const CLASSES = resourceType<KubeObject & { spec: object }>('gateway.networking.k8s.io/v1', 'GatewayClass', 'gatewayclasses');

    async function define(type: ResourceType, scope: string, labels = {}): Promise<void> {
      const { apiVersion, kind, plural } = type;
      const [group] = apiVersion.split('/');
      const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
      const spec = { group, scope, names: { kind, plural }, versions: [{ name: 'v1', served: true, storage: true, schema }] };
      const metadata = { name: `${plural}.${group}`, labels, annotations: { 'api-approved.kubernetes.io': 'unapproved, for a test' } };
      const definition = { metadata, spec };
      await rig.kube.create(DEFINITIONS, definition);
      await expect.poll(() => rig.kube.serves(type), POLL).toBe(true);
    }

    it('tells an uninstall from a Job that was merely applied', async () => {
      const context = rig.context();
      const metadata = { namespace: 'lictor', name: 'record', labels: { owner: 'helm', name: 'lictor', status: 'deployed' } };
      await rig.kube.create(SECRETS, { metadata });
      expect(await isUninstalling(context)).toBe(false);
      await rig.kube.patch(SECRETS, metadata, { metadata: { labels: { status: 'uninstalling' } } });
      expect(await isUninstalling(context)).toBe(true);
      expect(JSON.stringify(find(defaults, 'Job', 'cleanup'))).not.toContain('-force');
    });

    it('waits for the controller to end, and then removes what the release has created and nothing else', async () => {
      const { kube } = rig;
      const [context, shop] = await Promise.all([contextOf('cleanup'), rig.namespace('shop')]);
      const { namespace } = context.settings.release;
      const labels = releaseLabels(context.settings);
      await Promise.all([define(MESHES, 'Namespaced'), define(CLASSES, 'Cluster', { [`${GROUP}/installed-by`]: 'lictor' })]);
      await setUp({ ...context, kube });
      await kube.create(SECRETS, { metadata: { namespace, name: 'own' } });
      await kube.create(LEASES, { metadata: { namespace, name: 'lictor-controller' } });
      const mesh = { namespace: shop, name: 'mesh', finalizers: [`finalizers.${GROUP}`, 'example.com/other'] };
      await kube.create(MESHES, { metadata: mesh });
      await kube.create(CLASSES, { metadata: { name: 'consul', labels }, spec: { controllerName: `${GROUP}/gateway-controller` } });
      await kube.create(CLASSES, { metadata: { name: 'other' }, spec: { controllerName: 'example.com/other' } });
      const podLabels = { app: 'lictor', release: 'lictor', component: 'controller' };
      const pod = { metadata: { labels: podLabels }, spec: { containers: [{ name: 'a', image: 'a' }] } };
      const deployment = { selector: { matchLabels: podLabels }, template: pod };
      await kube.create(DEPLOYMENTS, { metadata: { namespace, name: 'lictor-controller' }, spec: deployment });
      await kube.create(PODS, { ...pod, metadata: { namespace, name: 'controller', labels: podLabels } });
      const ofAnother = { ...labels, [`${GROUP}/release-namespace`]: 'elsewhere' };
      for (const metadata of [
        { namespace: shop, name: 'ours', labels: { ...labels, [`gateway.${GROUP}/name`]: 'ours' } },
        { namespace: shop, name: 'theirs', labels: { ...ofAnother, [`gateway.${GROUP}/name`]: 'theirs' } },
      ]) {
        await kube.create(DEPLOYMENTS, { metadata, spec: deployment });
        await kube.create(SERVICES, { metadata, spec: { ports: [{ port: 80 }] } });
        await kube.create(SERVICE_ACCOUNTS, { metadata });
      }
      const spec = { type: 'ExternalName', externalName: 'db.service.consul' };
      await kube.create(SERVICES, { metadata: { namespace, name: 'synced', labels: { ...labels, consul: 'true' } }, spec });
      await kube.create(SERVICES, { metadata: { namespace, name: 'taken-over', labels }, spec });

      const clock = new FakeClock(Date.now());
      const done = cleanUp({ ...context, clock });
      await expect.poll(() => clock.pendingTimers, POLL).toBe(1);
      expect(await namesIn(DEPLOYMENTS, namespace)).toEqual([]);
      expect((await kube.get(MESHES, mesh))?.metadata.finalizers).toHaveLength(2);
      await kube.delete(PODS, { namespace, name: 'controller' });
      await expect.poll(() => namesIn(PODS, namespace), POLL).toEqual([]);
      await clock.advance(1000);
      await done;

      expect((await kube.get(MESHES, mesh))?.metadata.finalizers).toEqual(['example.com/other']);
      expect([await namesIn(SECRETS, namespace), await namesIn(LEASES, namespace), await namesIn(CLASSES)]).toEqual([
        ['own'],
        [],
        ['other'],
      ]);
      for (const type of [DEPLOYMENTS, SERVICES, SERVICE_ACCOUNTS]) expect(await namesIn(type, shop)).toEqual(['theirs']);
      expect(await namesIn(SERVICES, namespace)).toEqual(['taken-over']);

      await kube.delete(CLASSES, { name: 'other' });
      await cleanUp(context);
      await expect.poll(() => namesIn(DEFINITIONS), POLL).toEqual([`meshes.${GROUP}`]);
    });
  });
});
