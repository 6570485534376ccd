import { once } from 'node:events';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { messageOf } from '@lictor/base';
import { freePort, systemRandom } from '@lictor/base/system';
import { FakeClock } from '@lictor/base/testing';
import { exchange } from '@lictor/cloud/internal/testing';
import {
  CERTIFICATE_LIFETIME_MS,
  createAuthority,
  draftWith,
  encodeData,
  INJECT,
  injectionHandlers,
  isSelected,
  keepCaBundles,
  labelNamespaces,
  LINGER_MS,
  MUTATING_WEBHOOKS,
  type Namespace,
  NAMESPACES,
  type Pod,
  type PodDraft,
  PODS,
  prefixed,
  resourceType,
  SECRETS,
  serveWebhooks,
  settingsWith,
  VALIDATING_WEBHOOKS,
  type WebhookConfiguration,
} from '@lictor/kubernetes/internal/testing';
import { Trust } from '@lictor/pki/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { BIN } from '../support/control-plane.ts';
import { ROOT, run } from '../support/process.ts';
import { hasKubernetes, Rig } from './support/rig.ts';

const CONFIGURATION = { name: 'lictor-controller' };
const ASKING = { 'connect-inject': 'true' };
const LIMIT_RANGES = resourceType<{ metadata: Namespace['metadata']; spec: object }>('v1', 'LimitRange');

describe.runIf(hasKubernetes())('injection', () => {
  const rig = new Rig();
  let serial = 0;

  /** Installs the chart's webhook configuration with this port of loopback in place of the Service. It has no `caBundle`. */
  async function installWebhooks(port: number, values: object = {}): Promise<void> {
    const args = 'template lictor deploy/helm/lictor -n lictor -s templates/mutating-webhooks.yaml -f -'.split(' ');
    const { stdout, stderr } = await run(join(BIN, 'helm'), args, { cwd: ROOT, input: JSON.stringify(values) });
    expect(stderr).toBe('');
    const { webhooks = [], ...rendered } = parse(stdout) as WebhookConfiguration;
    const local = webhooks.map((hook) => ({
      ...hook,
      clientConfig: { url: `https://127.0.0.1:${port}${hook.clientConfig.service?.path}` },
    }));
    await rig.kube.create(MUTATING_WEBHOOKS, { ...rendered, webhooks: local });
    const idle = { name: 'idle.example.com', admissionReviewVersions: ['v1'], sideEffects: 'None' };
    await rig.kube.create(VALIDATING_WEBHOOKS, {
      metadata: CONFIGURATION,
      webhooks: [{ ...idle, clientConfig: { url: `https://127.0.0.1:${port}/` } }],
    });
    onTestFinished(
      async () => void (await Promise.all([MUTATING_WEBHOOKS, VALIDATING_WEBHOOKS].map((type) => rig.kube.delete(type, CONFIGURATION)))),
    );
  }

  /** Writes a new CA into the release's Secret, and returns its certificate. */
  async function replaceAuthority(clock: FakeClock): Promise<string> {
    const { certificatePem, keyPem } = await createAuthority({ clock, random: systemRandom });
    const data = encodeData({ 'tls.crt': certificatePem, 'tls.key': keyPem.reveal() });
    await rig.kube.apply(SECRETS, { metadata: { namespace: 'lictor', name: 'lictor-ca' }, data });
    return certificatePem;
  }

  /** Starts a replica that does not lead yet. Its clock is behind, so that it can be moved while the certificates stay valid. */
  async function startReplica() {
    const clock = new FakeClock(Date.now() - CERTIFICATE_LIFETIME_MS * 0.75);
    const [port, authorityPem] = [await freePort(), await replaceAuthority(clock)];
    await installWebhooks(port);
    const context = rig.context({}, { clock });
    const served = serveWebhooks(context, { host: '127.0.0.1', port }, injectionHandlers(context));
    onTestFinished(async () => {
      context.stop();
      await Promise.all([served, clock.advance(LINGER_MS)]);
    });
    const trust = new Trust({ caPems: [authorityPem] });
    const readiness = async (): Promise<string> =>
      (await exchange({ url: new URL(`https://127.0.0.1:${port}/ready`), trust, isDirect: true })).text;
    return { clock, port, trust, readiness };
  }

  async function startLeader() {
    const replica = await startReplica();
    await keepCaBundles(rig.context());
    await expect.poll(() => outcomeOf('default', draftWith(ASKING))).toBe('injected');
    return replica;
  }

  function createPod(namespace: string, pod: PodDraft): Promise<Pod> {
    // This API server gives a pod no default account, and a projected token needs one.
    const spec = { containers: [], ...pod.spec, serviceAccountName: 'web' };
    return rig.kube.create(PODS, { metadata: { ...pod.metadata, namespace, name: `pod-${++serial}` }, spec });
  }

  /** Returns `injected`, `plain`, or the API server's refusal. */
  function outcomeOf(namespace: string, pod: PodDraft): Promise<string> {
    const hasSidecar = ({ spec }: Pod): boolean => spec?.initContainers?.some(({ name }) => name === 'consul-dataplane') ?? false;
    return createPod(namespace, pod).then((created) => (hasSidecar(created) ? 'injected' : 'plain'), messageOf);
  }

  function createNamespace(metadata: Partial<Namespace['metadata']>): Promise<Namespace> {
    return rig.kube.create(NAMESPACES, { metadata: { name: `space-${++serial}`, ...metadata } });
  }

  it('makes a replica ready only when the API server has been given the CA', async () => {
    const { readiness } = await startReplica();
    await expect.poll(readiness).toContain('MutatingWebhookConfiguration lictor-controller is missing, or does not have the CA yet');
    await keepCaBundles(rig.context());
    await expect.poll(readiness).toBe('ready\n');
    expect((await rig.kube.get(VALIDATING_WEBHOOKS, CONFIGURATION))?.webhooks?.[0]?.clientConfig.caBundle).toBeTruthy();
  });

  it('gives a pod its sidecar once, also when a LimitRange has it called again, and a copy of the pod the same', async () => {
    await startLeader();
    const namespace = await rig.namespace();
    const limits = [{ type: 'Container', default: { cpu: '700m' } }];
    await rig.kube.create(LIMIT_RANGES, { metadata: { namespace, name: 'limits' }, spec: { limits } });
    const containers = [{ name: 'app', image: 'app', readinessProbe: { grpc: { port: 9000 } } }];
    const draft = draftWith({ ...ASKING, 'connect-service-upstreams': 'db:1234' }, { containers });
    const limitsOf = ({ spec }: Pod) => spec?.initContainers?.map(({ resources }) => resources?.limits?.['cpu']);
    await expect.poll(async () => limitsOf(await createPod(namespace, draft))).toEqual(['700m', '700m']);
    const { metadata, spec } = await createPod(namespace, draft);
    expect(spec).toMatchObject({
      terminationGracePeriodSeconds: 33,
      containers: [{ env: [{ value: '127.0.0.1' }, { value: '1234' }], readinessProbe: { httpGet: { path: '/probes/app-readiness' } } }],
    });
    const copy = await createPod(namespace, { metadata: { labels: metadata.labels ?? {}, annotations: metadata.annotations ?? {} }, spec });
    // The sidecar carries the name of its own pod.
    expect(JSON.parse(JSON.stringify(copy.spec).replace(copy.metadata.name, metadata.name))).toEqual(spec);
    const withoutMetadata = await createPod(namespace, { metadata: {}, spec });
    expect(withoutMetadata.metadata).toMatchObject({ labels: metadata.labels, annotations: draft.metadata.annotations });
  });

  it("lets kubectl print a refusal or a warning with the field's name", async () => {
    await startLeader();
    const kubectl = (annotation: string) => {
      const args = `run pod-${++serial} --image=app --overrides={"spec":{"serviceAccountName":"web"}} --annotations=${INJECT}=true --annotations=consul.hashicorp.com/${annotation}`;
      return run(join(BIN, 'kubectl'), [...args.split(' '), '--kubeconfig', rig.kubeconfig, '--cache-dir', rig.plane.folder]);
    };
    const [refused, warned] = await Promise.all([kubectl('connect-service-port=web'), kubectl('service-tag=v1')]);
    expect(refused).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('[consul.hashicorp.com/connect-service-port]: "web" is not a port'),
    });
    expect(warned).toMatchObject({ code: 0, stderr: expect.stringContaining('service-tag]: is unknown; did you mean service-tags?') });
  });

  it('follows the label or the annotation of a namespace, also one from before the install', async () => {
    const early = { annotations: prefixed(ASKING) };
    // The API server may still call the webhooks of the previous test, and then refuses the namespace.
    await expect.poll(() => createNamespace({ ...early, name: 'early' })).toBeDefined();
    await startLeader();
    await labelNamespaces(rig.context());
    const [labelled, annotated] = [await createNamespace({ labels: prefixed(ASKING) }), await createNamespace(early)];
    expect(annotated.metadata.labels).toMatchObject(prefixed(ASKING));
    for (const name of ['early', labelled.metadata.name, annotated.metadata.name]) {
      await expect.poll(() => outcomeOf(name, draftWith({}))).toBe('injected');
      expect(await outcomeOf(name, draftWith({ 'connect-inject': 'false' }))).toBe('plain');
    }
    const released = await rig.kube.patch(NAMESPACES, annotated.metadata, { metadata: { annotations: { [INJECT]: null } } });
    expect(released.metadata.labels?.[INJECT]).toBeUndefined();
    await expect.poll(() => outcomeOf(annotated.metadata.name, draftWith({}))).toBe('plain');
  });

  it('meets the standard "restricted" in all but the init container of a transparent proxy', async () => {
    await startLeader();
    const { name } = (await createNamespace({ labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } })).metadata;
    const securityContext = {
      runAsNonRoot: true,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    };
    const spec = { containers: [{ name: 'app', image: 'app', securityContext }] };
    const refusal = await outcomeOf(name, draftWith(ASKING, spec));
    expect(refusal).toMatch(/violates PodSecurity.*consul-connect-inject-init/);
    expect(refusal).not.toContain('consul-dataplane');
    expect(await outcomeOf(name, draftWith({ ...ASKING, 'transparent-proxy': 'false' }, spec))).toBe('injected');
  });

  it('renews its certificate, follows a new CA, and restores a lost bundle', async () => {
    const { clock, port, trust } = await startLeader();
    const serialNumber = async (): Promise<string> => {
      const socket = connect({ ...trust.optionsFor('lictor-controller.lictor.svc'), host: '127.0.0.1', port });
      await once(socket, 'secureConnect');
      const certificate = socket.getPeerCertificate();
      socket.destroy();
      return certificate.serialNumber;
    };
    const first = await serialNumber();
    clock.jumpWallClock(CERTIFICATE_LIFETIME_MS * 0.7);
    await clock.advance(60_000);
    await expect.poll(serialNumber).not.toBe(first);
    expect(await outcomeOf('default', draftWith(ASKING))).toBe('injected');

    const bundle = btoa(await replaceAuthority(clock));
    const bundles = async () => (await rig.kube.get(MUTATING_WEBHOOKS, CONFIGURATION))?.webhooks?.map((hook) => hook.clientConfig.caBundle);
    await expect.poll(() => serialNumber().catch(messageOf)).toMatch(/certificate/);
    await expect.poll(bundles).toEqual([bundle, bundle, bundle]);
    const { webhooks = [] } = (await rig.kube.get(MUTATING_WEBHOOKS, CONFIGURATION)) ?? {};
    const bare = webhooks.map((hook) => ({ ...hook, clientConfig: { url: hook.clientConfig.url } }));
    await rig.kube.patch(MUTATING_WEBHOOKS, CONFIGURATION, { webhooks: bare });
    await expect.poll(bundles).toEqual([bundle, bundle, bundle]);
    await expect.poll(() => outcomeOf('default', draftWith(ASKING))).toBe('injected');
  });

  it.each([
    ['the defaults', {}],
    ['injection by default', { default: true, k8sDenyNamespaces: ['denied'] }],
    ['a list of allowed namespaces', { default: true, k8sAllowNamespaces: ['default', 'kube-system', 'declining'] }],
  ])('refuses exactly the pods that it would inject while it is down, with %s', async (_, connectInject) => {
    const port = await freePort();
    await installWebhooks(port, { connectInject });
    const labels = { default: {}, 'kube-system': {}, lictor: {}, denied: ASKING, asking: ASKING, declining: { 'connect-inject': 'False' } };
    const namespaces = await Promise.all(
      Object.entries(labels).map(([name, own]) => rig.kube.apply(NAMESPACES, { metadata: { name, labels: prefixed(own) } })),
    );
    const pods = [
      {},
      { annotations: prefixed({ ...ASKING, 'connect-inject-status': 'injected' }) },
      { annotations: prefixed({ 'connect-inject': 'yes' }) },
      { annotations: prefixed({ 'connect-inject': '0' }), labels: prefixed(ASKING) },
      { labels: prefixed(ASKING) },
      { annotations: prefixed({ 'gateway-kind': 'api-gateway' }) },
      { labels: { app: 'lictor', release: 'lictor' } },
    ].map((metadata) => ({ ...draftWith({}), metadata }));
    const settings = settingsWith({ connectInject });
    const cases = namespaces.flatMap((namespace) => pods.map((pod) => ({ namespace, pod })));
    const describeCase = ({ namespace, pod }: (typeof cases)[number], outcome: string): string =>
      `${namespace.metadata.name} ${JSON.stringify(pod.metadata)}: ${outcome.includes(`127.0.0.1:${port}/pods`) ? 'refused' : outcome}`;
    const outcomes = () =>
      Promise.all(cases.map(async (each) => describeCase(each, await outcomeOf(each.namespace.metadata.name, each.pod))));
    const expected = cases.map((each) =>
      describeCase(each, isSelected(each.pod, each.namespace, settings) === false ? 'plain' : 'refused'),
    );
    await expect.poll(outcomes, { interval: 200 }).toEqual(expected);
    await expect(createNamespace({ annotations: prefixed(ASKING) })).rejects.toThrow('label-namespace.consul.hashicorp.com');
  });
});
