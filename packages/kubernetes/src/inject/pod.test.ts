import { describe, expect, it } from 'vitest';
import type { Container, PodDraft } from '../common/annotation-reader.ts';
import { parsePodOptions } from '../common/annotations.ts';
import { originalOf } from '../common/pod-copies.ts';
import { namespaceWith, draftWith, prefixed } from '../testing/pod-drafts.ts';
import { settingsWith } from '../testing/settings.ts';
import { admitPod } from './pod.ts';

type Spec = Partial<PodDraft['spec']>;

const APP = { name: 'app', image: 'app', ports: [{ name: 'http', containerPort: 8080 }] };
const PROBED: Container = {
  ...APP,
  livenessProbe: { httpGet: { path: '/$(X)', port: 'http', scheme: 'HTTPS' }, timeoutSeconds: 4, periodSeconds: 7 },
  readinessProbe: { tcpSocket: { port: 5432 } },
  startupProbe: { grpc: { port: 9000, service: 'main' } },
};

function asking(annotations: Record<string, string> = {}, spec: Spec = {}): PodDraft {
  return draftWith({ 'connect-inject': 'true', ...annotations }, spec);
}

function admit(pod: PodDraft, values: object = {}, namespace = namespaceWith()) {
  return admitPod(pod, namespace, { settings: settingsWith(values), serverCaPem: 'PEM' });
}

function inject(pod: PodDraft, values: object = {}, namespace = namespaceWith()) {
  const admission = admit(pod, values, namespace);
  if (!admission.isAllowed || admission.changed?.spec === undefined) throw new Error(`not injected: ${JSON.stringify(admission)}`);
  const { metadata, spec } = admission.changed;
  const [redirect, sidecar] = ['consul-connect-inject-init', 'consul-dataplane'].map((wanted) =>
    spec.initContainers?.find(({ name }) => name === wanted),
  );
  return { pod: admission.changed, metadata, spec, redirect, sidecar, app: spec.containers[0], warnings: admission.warnings };
}

describe('the choice of pods', () => {
  const labelled = (labels: Record<string, string>, pod = draftWith({})): PodDraft => ({ ...pod, metadata: { ...pod.metadata, labels } });
  const meshed = namespaceWith({ 'connect-inject': 'true' });
  const all = { connectInject: { default: true } };
  const ofRelease = labelled({ app: 'lictor', release: 'lictor' });

  it.each([
    ['a pod that asks by a label', labelled(prefixed({ 'connect-inject': '1' })), {}, namespaceWith()],
    ['a pod of a labelled namespace', draftWith({}), {}, meshed],
    ['a pod that asks in a namespace that declines', asking(), {}, namespaceWith({ 'connect-inject': 'false' })],
    ['any pod by default', draftWith({}), all, namespaceWith()],
    ["a pod with the release's labels in another namespace", ofRelease, all, namespaceWith()],
    ['a pod that only claims to be injected', labelled(prefixed({ 'connect-inject-status': 'injected' }), asking()), {}, namespaceWith()],
  ])('takes %s', (_, pod, values, namespace) => {
    expect(inject(pod, values, namespace).sidecar).toBeDefined();
  });

  it.each([
    ['a pod that does not ask', draftWith({}), {}, namespaceWith()],
    ['a pod that declines', labelled(prefixed({ 'connect-inject': 'true' }), draftWith({ 'connect-inject': 'false' })), all, meshed],
    ['kube-system', asking(), {}, namespaceWith({}, 'kube-system')],
    ['a denied namespace', asking(), { connectInject: { k8sDenyNamespaces: ['shop'] } }, meshed],
    ['a namespace that is not allowed', asking(), { connectInject: { k8sAllowNamespaces: ['other'] } }, meshed],
    ['a gateway', draftWith({ 'gateway-kind': 'api-gateway' }), all, meshed],
    ['a pod of the release', ofRelease, all, namespaceWith({}, 'lictor')],
  ])('leaves out %s', (_, pod, values, namespace) => {
    expect(admit(pod, values, namespace)).toEqual({ isAllowed: true });
  });
});

describe('an injected pod', () => {
  it("gets the certificates of the CA's file, and none of its keys", () => {
    const pemOf = (...labels: string[]) => labels.map((label) => `-----BEGIN ${label}-----\nAAAA\n-----END ${label}-----\n`).join('');
    const serverCaPem = pemOf('CERTIFICATE', 'EC PRIVATE KEY', 'CERTIFICATE', 'PRIVATE KEY');
    const admission = admitPod(asking(), namespaceWith(), { settings: settingsWith(), serverCaPem });
    const args = admission.isAllowed ? admission.changed?.spec?.initContainers?.[0]?.args : [];
    expect(args).toContain(`-ca-certs-pem=${pemOf('CERTIFICATE', 'CERTIFICATE')}`);
  });

  it('starts the sidecar, redirects when that is ready, and then runs its own init containers', () => {
    const { spec, metadata, sidecar, redirect, warnings } = inject(asking({}, { initContainers: [{ name: 'migrate' }] }));
    expect(spec.initContainers?.map(({ name }) => name)).toEqual(['consul-dataplane', 'consul-connect-inject-init', 'migrate']);
    expect(sidecar).toMatchObject({ restartPolicy: 'Always' });
    expect(redirect?.args).toContain('-wait-for-dataplane=[$(POD_IP)]:20300');
    expect(inject(asking({ 'transparent-proxy': 'false' })).sidecar?.startupProbe).toMatchObject({
      httpGet: { path: '/startup', port: 20_300 },
    });
    expect(redirect?.securityContext?.capabilities).toEqual({ drop: ['ALL'], add: ['NET_ADMIN'] });
    expect(metadata.labels).toEqual(prefixed({ 'connect-inject-status': 'injected' }));
    expect(metadata.annotations?.['kubectl.kubernetes.io/default-container']).toBe('app');
    expect(warnings).toEqual([]);
    expect(sidecar?.args).toMatchInlineSnapshot(`
      [
        "-addresses=lictor-server.lictor.svc",
        "-grpc-port=8502",
        "-tls-server-name=server.dc1.consul",
        "-ca-certs-pem=PEM",
        "-credential-type=login",
        "-login-auth-method=lictor-k8s-auth-method",
        "-login-bearer-token-path=/var/run/secrets/lictor/token",
        "-login-meta=pod=$(POD_NAMESPACE)/$(POD_NAME)",
        "-login-meta=pod-uid=$(POD_UID)",
        "-proxy=builtin",
        "-proxy-node-name=$(NODE_NAME)-virtual",
        "-proxy-meta=pod-uid=$(POD_UID)",
        "-probe-bind-addr=[$(POD_IP)]:20300",
        "-probe-host=$(POD_IP)",
        "-graceful-port=20600",
        "-log-level=info",
        "-log-json=false",
        "-consul-dns-bind-port=8600",
        "-dns-resolv-conf=/etc/resolv.conf",
        "-dns-domain=consul",
        "-shutdown-grace-period-seconds=30",
        "-shutdown-drain-listeners=true",
      ]
    `);
  });

  it('keeps its choices when the defaults change', () => {
    const { pod } = inject(asking(), { connectInject: { metrics: { defaultEnabled: true } } }, namespaceWith({ 'consul-dns': 'false' }));
    const later = settingsWith({
      connectInject: { proxy: 'envoy', transparentProxy: { defaultEnabled: false }, metrics: { defaultPrometheusScrapePort: 9999 } },
    });
    const choices = { proxy: 'builtin', transparent: { redirectsDns: false }, metrics: { scrapePort: 20_200 } };
    expect(parsePodOptions(pod, later).options).toMatchObject(choices);
  });

  it('has no flags for TLS or a login, and no token, when the release has neither', () => {
    const { sidecar, spec } = inject(asking(), { global: { tls: { enabled: false }, acls: { manageSystemACLs: false } } });
    expect(sidecar?.args?.filter((flag) => /tls|ca-certs|login/.test(flag))).toEqual(['-tls-disabled']);
    expect(spec.volumes?.map(({ name }) => name)).toEqual(['consul-connect-inject-data']);
  });

  it('lets the excluded traffic and the scrapes of Prometheus pass', () => {
    const { redirect, metadata } = inject(
      asking({
        'enable-metrics': 'true',
        'consul-dns': 'false',
        'transparent-proxy-exclude-inbound-ports': 'http, 9000-9010',
        'transparent-proxy-exclude-outbound-ports': '25',
        'transparent-proxy-exclude-outbound-cidrs': '10.0.0.0/8,fd00::1',
        'transparent-proxy-exclude-uids': '7',
      }),
    );
    expect(redirect?.args).toMatchInlineSnapshot(`
      [
        "-wait-for-dataplane=[$(POD_IP)]:20300",
        "-proxy-uid=5995",
        "-proxy-inbound-port=20000",
        "-proxy-outbound-port=15001",
        "-exclude-inbound-port=20000:20015",
        "-exclude-inbound-port=20300",
        "-exclude-inbound-port=20200",
        "-exclude-inbound-port=8080",
        "-exclude-inbound-port=9000:9010",
        "-exclude-outbound-port=25",
        "-exclude-outbound-cidr=10.0.0.0/8",
        "-exclude-outbound-cidr=fd00::1",
        "-exclude-uid=7",
      ]
    `);
    expect(metadata.annotations).toMatchObject({
      'prometheus.io/scrape': 'true',
      'prometheus.io/port': '20200',
      'prometheus.io/path': '/metrics',
    });
  });

  it('runs Envoy with its arguments, resources and volumes', () => {
    const annotations = {
      proxy: 'envoy',
      'envoy-extra-args': '-l debug',
      'sidecar-proxy-cpu-limit': '2',
      'consul-sidecar-user-volume': '[{"name":"certs","secret":{"secretName":"s"}}]',
      'consul-sidecar-user-volume-mount': '[{"name":"certs","mountPath":"/certs"}]',
    };
    const { sidecar, spec } = inject(asking(annotations), {
      connectInject: { sidecarProxy: { resources: { limits: { memory: '1Gi' } } } },
    });
    expect(sidecar?.args?.slice(-4)).toEqual(['-envoy-concurrency=2', '--', '-l', 'debug']);
    expect(sidecar?.resources).toEqual({ requests: { memory: '96Mi' }, limits: { cpu: '2', memory: '1Gi' } });
    expect(sidecar?.volumeMounts).toContainEqual({ name: 'certs', mountPath: '/certs' });
    expect(spec.volumes).toContainEqual({ name: 'certs', secret: { secretName: 's' } });
  });

  it("gives only Envoy the chart's arguments", () => {
    expect(inject(asking({ proxy: 'envoy' }), { connectInject: { envoyExtraArgs: '-l "a b"' } }).sidecar?.args?.at(-1)).toBe('a b');
    expect(inject(asking(), { connectInject: { envoyExtraArgs: '-l "a b' } }).sidecar?.args).not.toContain('--');
  });

  it("finds its upstreams in variables, which come before the container's own and replace none", () => {
    const env = [{ name: 'MY_DB_CONNECT_SERVICE_HOST', value: 'localhost' }];
    const { app } = inject(asking({ 'connect-service-upstreams': 'my-db:1234' }, { containers: [{ ...APP, env }] }));
    expect(app?.env).toEqual([{ name: 'MY_DB_CONNECT_SERVICE_PORT', value: '1234' }, ...env]);
  });
});

describe('the probes of an injected pod', () => {
  it('go through the sidecar, also those of its own native sidecars', () => {
    const logs = { name: 'logs', restartPolicy: 'Always', readinessProbe: { tcpSocket: { port: 24 } } };
    const { app, sidecar, spec } = inject(asking({}, { containers: [PROBED], initContainers: [logs] }));
    const httpGet = { path: '/probes/app-liveness', port: 20_300, scheme: 'HTTP' };
    expect(app?.livenessProbe).toEqual({ httpGet, timeoutSeconds: 4, periodSeconds: 7 });
    expect(app?.startupProbe).toEqual({ httpGet: { ...httpGet, path: '/probes/app-startup' } });
    expect(spec.initContainers?.[2]?.readinessProbe).toEqual({ httpGet: { ...httpGet, path: '/probes/logs-readiness' } });
    expect(JSON.parse(sidecar?.args?.at(-1)?.replace('-probes=', '') ?? '')).toEqual({
      // The kubelet turns `$$` into `$`.
      'app-liveness': { httpGet: { path: '/$$(X)', port: 8080, scheme: 'HTTPS' }, timeoutSeconds: 4 },
      'app-readiness': { tcpSocket: { port: 5432 }, timeoutSeconds: 1 },
      'app-startup': { grpc: { port: 9000, service: 'main' }, timeoutSeconds: 1 },
      'logs-readiness': { tcpSocket: { port: 24 }, timeoutSeconds: 1 },
    });
  });

  it('stay when they run a command or ask another host', () => {
    const probes = { livenessProbe: { exec: { command: ['true'] } }, readinessProbe: { tcpSocket: { host: 'db', port: 1 } } };
    expect(inject(asking({}, { containers: [{ ...APP, ...probes }] })).app).toMatchObject(probes);
  });

  it.each(['transparent-proxy', 'transparent-proxy-overwrite-probes'])('stay when %s is off', (name) => {
    expect(inject(asking({ [name]: 'false' }, { containers: [PROBED] })).app).toMatchObject(PROBED);
  });
});

describe('the pause before an application stops', () => {
  it('is added to the grace period, and replaces no hook', () => {
    const own = { name: 'own', lifecycle: { preStop: { exec: { command: ['quit'] } } } };
    const { spec } = inject(asking({}, { containers: [APP, own], terminationGracePeriodSeconds: 1 }));
    expect(spec.containers.map(({ lifecycle }) => lifecycle?.preStop)).toEqual([{ sleep: { seconds: 3 } }, own.lifecycle.preStop]);
    expect(spec.terminationGracePeriodSeconds).toBe(4);
  });

  it.each([
    ['a Job', asking({}, { restartPolicy: 'OnFailure' })],
    ['a pod without a grace period', asking({}, { terminationGracePeriodSeconds: 0 })],
    ['a pod that declines it', asking({ 'enable-sidecar-proxy-lifecycle': 'false' })],
  ])('is left out of %s', (_, pod) => {
    const { app, spec } = inject(pod);
    expect([app?.lifecycle, spec.terminationGracePeriodSeconds]).toEqual([undefined, pod.spec?.terminationGracePeriodSeconds]);
  });
});

describe('a pod that has been injected before', () => {
  const annotations = { 'connect-service-upstreams': 'db:1234', 'enable-metrics': 'true', 'service-tag': 'v1' };
  const first = inject(asking(annotations, { containers: [PROBED] }));
  const withSpec = (spec: Spec): PodDraft => ({ ...first.pod, spec: { ...first.spec, ...spec } });
  const mirrored = withSpec({ initContainers: first.spec.initContainers?.map((each) => ({ ...each, image: 'mirror' })) ?? [] });

  it('stays as it is, with what other plug-ins have done to the sidecar', () => {
    expect(inject(first.pod).pod).toEqual(first.pod);
    expect(inject(mirrored).pod).toEqual(mirrored);
  });

  it('has the probes of a later container relayed too', () => {
    const { sidecar, spec } = inject(withSpec({ containers: [...first.spec.containers, { ...PROBED, name: 'late' }] }));
    expect(sidecar?.args?.at(-1)).toMatch(/"app-liveness".*"late-liveness"/);
    expect(spec.terminationGracePeriodSeconds).toBe(33);
  });

  it('gets a new sidecar in another installation, or in place of a mere namesake', () => {
    expect(inject(mirrored, { global: { datacenter: 'dc2', image: 'new' } }).sidecar?.image).toBe('new');
    expect(inject(asking({}, { initContainers: [{ name: 'consul-dataplane' }] })).sidecar).toEqual(inject(asking()).sidecar);
  });
});

describe('a pod that cannot work in the mesh', () => {
  const withApp = (fields: Partial<Container>): PodDraft => asking({}, { containers: [{ ...APP, ...fields }] });
  const asProxy = { securityContext: { runAsUser: 5995 } };

  it.each([
    ['metadata.annotations[consul.hashicorp.com/connect-inject]: "yes"', asking({ 'connect-inject': 'yes' })],
    ['metadata.annotations[consul.hashicorp.com/connect-service-port]: "web"', asking({ 'connect-service-port': 'web' })],
    [
      'metadata.annotations[consul.hashicorp.com/connect-service-upstreams]: the sidecar',
      asking({ 'connect-service-upstreams': 'a:15001' }),
    ],
    ['metadata.annotations[consul.hashicorp.com/gateway-kind]', asking({ 'gateway-kind': 'mesh-gateway' })],
    ['spec.hostNetwork', asking({}, { hostNetwork: true })],
    ['spec.securityContext.runAsUser', asking({}, { ...asProxy, initContainers: [{ name: 'migrate' }] })],
    ['spec.initContainers[0].securityContext.runAsUser', asking({}, { initContainers: [{ name: 'migrate', ...asProxy }] })],
    ['spec.containers[0].ports[0].containerPort: the sidecar needs the port 20015', withApp({ ports: [{ containerPort: 20_015 }] })],
    [
      'spec.containers[0].ports[0].containerPort: the sidecar needs the port 8600',
      withApp({ ports: [{ containerPort: 8600, protocol: 'UDP' }] }),
    ],
    ['spec.containers[0].livenessProbe: the container has no port', withApp({ livenessProbe: { httpGet: { port: 'web' } } })],
    ['spec.containers[0].livenessProbe: the sidecar needs', withApp({ livenessProbe: { httpGet: { port: 20_300 } } })],
    ['spec.containers[0].name', withApp({ name: 'consul-dataplane' })],
  ])('is refused with %s', (problem, pod) => {
    expect(admit(pod)).toEqual({ isAllowed: false, problems: [expect.stringContaining(problem)] });
  });
});

describe('a pod that will not do what it says', () => {
  const preStop = { containers: [{ ...APP, lifecycle: { preStop: { httpGet: { port: 'http' } } } }] };

  it.each([
    ['connect-service-upstream]: is unknown; did you mean connect-service-upstreams?', asking({ 'connect-service-upstream': 'a:1' })],
    ['colour]: is unknown', asking({ colour: 'red', 'service-meta-colour': 'red' })],
    ['envoy-extra-args]: has no effect, because the sidecar is the built-in proxy', asking({ 'envoy-extra-args': '-l debug' })],
    ['consul-dns]: has no effect', asking({ 'transparent-proxy': 'false', 'consul-dns': 'true' })],
    ['enable-metrics-merging]: has no effect', asking({ 'enable-metrics-merging': 'true' })],
    ['as-sidecar]: has no effect', asking({ 'enable-consul-dataplane-as-sidecar': 'true' })],
    ['spec.dnsPolicy', asking({ 'transparent-proxy': 'false' }, { hostNetwork: true })],
    ['spec.containers[0].lifecycle.preStop', asking({}, preStop)],
  ])('gets the warning %s', (warning, pod) => {
    const { warnings, metadata } = inject(pod);
    expect(warnings).toEqual([expect.stringContaining(warning)]);
    expect(metadata.annotations?.['consul.hashicorp.com/connect-inject-warnings']).toContain(warning);
  });

  it('gets none for a hook at an excluded port', () => {
    expect(inject(asking({ 'transparent-proxy-exclude-inbound-ports': '8000:8100' }, preStop)).warnings).toEqual([]);
  });
});

describe('the compatibility version of a pod', () => {
  const KEY = 'consul.hashicorp.com/compatibility-version';
  const OLD = { connectInject: { compatibilityVersion: '0.2' } };

  it('is that of its annotation, its namespace or its release, and is written down', () => {
    const current = { 'compatibility-version': '0.3' };
    const injected = [inject(asking(), OLD), inject(asking(), OLD, namespaceWith(current)), inject(asking(current), OLD)];
    expect(injected.map(({ metadata }) => metadata.annotations?.[KEY])).toEqual(['0.2', '0.3', '0.3']);
  });
});

describe('a pod that Prometheus scrapes', () => {
  const scraped = (own: Record<string, string> = {}, more: Record<string, string> = {}): PodDraft => {
    const { metadata, spec } = asking(own);
    const annotations = { 'prometheus.io/scrape': 'true', 'prometheus.io/port': '9100', 'prometheus.io/path': '/stats', ...more };
    return { metadata: { ...metadata, annotations: { ...metadata.annotations, ...annotations } }, spec };
  };

  it("has its metrics on the sidecar's page, also after a second injection", () => {
    const { pod, sidecar, metadata, warnings } = inject(scraped());
    expect(sidecar?.args).toContain('-telemetry-prom-service-metrics-url=http://127.0.0.1:9100/stats');
    expect(metadata.annotations).toMatchObject({ 'prometheus.io/port': '20200', 'prometheus.io/path': '/metrics' });
    expect([inject(pod).pod, warnings]).toEqual([pod, []]);
  });

  it.each([
    [{ 'transparent-proxy': 'false' }, {}],
    [{ 'transparent-proxy-exclude-inbound-ports': '9100' }, {}],
    [{ 'enable-metrics': 'false' }, {}],
    [{ 'compatibility-version': '0.2' }, {}],
    [{}, { 'prometheus.io/scheme': 'https' }],
  ])('keeps its annotations with %j %j', (own, more) => {
    expect(inject(scraped(own, more)).metadata.annotations).toMatchObject({ 'prometheus.io/port': '9100' });
  });
});

describe('a copy of a pod without its metadata', () => {
  const own = asking({ 'connect-service-upstreams': 'db:1234' });
  const { spec } = inject({ ...own, metadata: { ...own.metadata, labels: { app: 'web' } } });

  it('gets the annotations of its original and none of its labels, also at a second call', () => {
    const { pod, metadata, warnings } = inject({ metadata: { name: 'copy' }, spec });
    expect(metadata.annotations).toMatchObject(prefixed({ 'connect-service-upstreams': 'db:1234' }));
    expect([metadata.labels?.['app'], warnings]).toEqual([undefined, []]);
    expect(originalOf({ metadata: { ...metadata, name: 'copy' } })?.metadata.labels).toMatchObject({ app: 'web' });
    expect(inject(pod).pod).toEqual(pod);
  });

  it('is told from a pod whose manifest somebody has copied', () => {
    const { metadata } = inject({ metadata: { ...own.metadata, labels: { app: 'other' } }, spec });
    expect(originalOf({ metadata: { ...metadata, name: 'other' } })).toBeUndefined();
  });
});
