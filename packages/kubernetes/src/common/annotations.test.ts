import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { namespaceWith, draftWith } from '../testing/pod-drafts.ts';
import { settingsWith } from '../testing/settings.ts';
import { parsePodOptions, POD_ANNOTATIONS, type PodOptions } from './annotations.ts';

const SETTINGS = settingsWith();

function optionsOf(annotations: Record<string, string>, settings = SETTINGS, namespace = namespaceWith()): PodOptions {
  const { options, problems } = parsePodOptions(draftWith(annotations), settings, namespace);
  expect(problems).toEqual([]);
  return options;
}

describe('the annotations of a pod', () => {
  it("default to the chart's values, also when they are blank", () => {
    expect(optionsOf({})).toMatchObject({
      proxy: 'builtin',
      serviceNames: [],
      servicePorts: [],
      transparent: { redirectsDns: true, overwritesProbes: true },
      metrics: undefined,
      sidecar: { hasLifecycle: true, shutdownGracePeriodSeconds: 30 },
    });
    expect(optionsOf(Object.fromEntries(POD_ANNOTATIONS.map((name) => [name, ' '])))).toEqual(optionsOf({}));
  });

  it('name services, and their ports by number or name', () => {
    const { serviceNames, servicePorts } = optionsOf({ 'connect-service': 'web, web-admin', 'connect-service-port': 'http, 9090' });
    expect([serviceNames, servicePorts]).toEqual([
      ['web', 'web-admin'],
      [8080, 9090],
    ]);
    expect(optionsOf({ 'connect-service': 'a,b', 'connect-service-port': '80' }).servicePorts).toEqual([80, 80]);
    expect(optionsOf({ 'connect-service-port': 'http' }).servicePorts).toEqual([8080]);
  });

  it('may have capital letters in a name only without ACLs', () => {
    const settings = settingsWith({ global: { acls: { manageSystemACLs: false } } });
    expect(optionsOf({ 'connect-service': 'Web' }, settings).serviceNames).toEqual(['Web']);
  });

  it.each([
    ['db:1234', { DestinationType: 'service', DestinationName: 'db', Datacenter: '', LocalBindPort: 1234 }],
    [' db : http : dc2 ,\n', { DestinationName: 'db', Datacenter: 'dc2', LocalBindPort: 8080 }],
    ['db.eu:1234', { DestinationName: 'db.eu', DestinationNamespace: '' }],
    ['db.svc:1234', { DestinationName: 'db' }],
    ['db.svc.east.peer:1234', { DestinationName: 'db', DestinationPeer: 'east', Datacenter: '' }],
    ['db.svc.dc2.dc:1234', { DestinationName: 'db', DestinationPeer: '', Datacenter: 'dc2' }],
    ['prepared_query:nearest:1234', { DestinationType: 'prepared_query', DestinationName: 'nearest', LocalBindPort: 1234 }],
  ])('give the upstream %j', (text, upstream) => {
    expect(optionsOf({ 'connect-service-upstreams': text }).upstreams).toMatchObject([upstream]);
  });

  it('give tags, meta, a weight and the settings of the proxy', () => {
    const annotations = {
      'service-tags': 'v1, a\\,b,$POD_NAME',
      'service-meta-pod': '$POD_NAME',
      'service-meta-note': 'of $POD_NAME',
      'service-weight': '5',
      'proxy-config-map': '{"protocol":"http"}',
    };
    expect(optionsOf(annotations)).toMatchObject({
      tags: ['v1', 'a,b', 'web-1'],
      meta: { pod: 'web-1', note: 'of $POD_NAME' },
      weight: 5,
      proxyConfig: { protocol: 'http' },
    });
  });

  it("take precedence over the namespace's labels, and those over the values", () => {
    const opaque = namespaceWith({ 'transparent-proxy': 'false' });
    expect(optionsOf({}, SETTINGS, opaque).transparent).toBeUndefined();
    expect(optionsOf({ 'transparent-proxy': 'T' }, SETTINGS, opaque).transparent).toBeDefined();
    expect(optionsOf({}, SETTINGS, namespaceWith({ 'consul-dns': '0' })).transparent?.redirectsDns).toBe(false);
    expect(parsePodOptions(draftWith({}), SETTINGS, namespaceWith({ 'consul-dns': 'no' })).problems).toEqual([
      'the label consul.hashicorp.com/consul-dns of the namespace: "no" is not true or false',
    ]);
  });

  it("merge the metrics of the service's port, unless they name another", () => {
    const merged = (more: Record<string, string>) => optionsOf({ 'enable-metrics': 'true', 'enable-metrics-merging': 'true', ...more });
    expect(merged({}).metrics).toMatchObject({ scrapePort: 20_200, merged: { servicePort: 8080, servicePath: '/metrics' } });
    expect(merged({ 'connect-service-port': '81' }).metrics?.merged).toMatchObject({ servicePort: 81, servicePath: '/metrics' });
    expect(merged({ 'service-metrics-port': '82', 'service-metrics-path': '/m' }).metrics?.merged).toMatchObject({
      servicePort: 82,
      servicePath: '/m',
    });
  });

  it("split Envoy's arguments as a shell does", () => {
    const text = `-l debug --config-yaml '{"a": 1}' --x="b \\"c\\"" d\\ e ''`;
    expect(optionsOf({ 'envoy-extra-args': text }).sidecar.envoyArgs).toEqual([
      '-l',
      'debug',
      '--config-yaml',
      '{"a": 1}',
      '--x=b "c"',
      'd e',
      '',
    ]);
  });

  it.each([
    ['proxy', 'nginx', '"nginx" is not builtin or envoy'],
    ['connect-service', 'Web', '"Web" is not a service name of small letters'],
    ['connect-service', 'a,a', 'a name is listed twice'],
    ['connect-service', 'a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,q', 'a pod can have at most 16 services'],
    ['connect-service-port', 'https', '"https" is not a port'],
    ['connect-service-port', '80,81', '2 ports need as many names in connect-service, which has 0'],
    ['connect-service-upstreams', 'db', '"db" is not NAME:PORT'],
    ['connect-service-upstreams', 'db:70000', '"70000" is not a port'],
    ['connect-service-upstreams', 'db.svc.team.ns:1', '"db.svc.team.ns:1" is not NAME:PORT'],
    ['connect-service-upstreams', 'prepared_query:q', '"prepared_query:q" is not NAME:PORT'],
    ['connect-service-upstreams', 'a:1,b:1', 'two upstreams have the port 1'],
    ['connect-service-upstreams', 'a:1,a.svc:2', 'the upstream "a.svc" is listed twice'],
    ['service-meta-a.b', 'x', ''],
    ['service-weight', '0', '"0" is not a whole number from 1 to 65535'],
    ['proxy-config-map', '[]', '"[]" is not a JSON object'],
    ['proxy-config-map', '{', ''],
    ['transparent-proxy', 'yes', '"yes" is not true or false'],
    ['transparent-proxy-exclude-inbound-ports', '9:8', '"9:8" is not a range'],
    ['transparent-proxy-exclude-outbound-cidrs', '10.0.0.0/33', '"10.0.0.0/33" is not an IP address or a CIDR'],
    ['transparent-proxy-exclude-uids', 'root', '"root" is not a whole number'],
    ['prometheus-scrape-port', '80', '"80" is not a port from 1024'],
    ['prometheus-scrape-path', 'metrics', '"metrics" is not a path'],
    ['sidecar-proxy-memory-limit', '64MB', '"64MB" is not a quantity'],
    ['envoy-extra-args', '-l "debug', '"-l \\"debug" is not a command line'],
    ['consul-sidecar-user-volume', '[{}]', '"[{}]" is not a JSON list'],
  ])('name %s in the problem with %j', (name, text, problem) => {
    const { problems } = parsePodOptions(draftWith({ 'enable-metrics': 'true', [name]: text }), SETTINGS);
    expect(problems).toEqual([expect.stringContaining(`metadata.annotations[consul.hashicorp.com/${name}]: ${problem}`)]);
  });

  it('need all three files for metrics with TLS', () => {
    const annotations = { 'enable-metrics': 'true', 'prometheus-ca-path': '/ca', 'prometheus-cert-file': '/cert' };
    expect(parsePodOptions(draftWith(annotations), SETTINGS).problems).toEqual([
      expect.stringContaining('prometheus-key-file]: is required'),
    ]);
    expect(optionsOf({ ...annotations, 'prometheus-key-file': '/key' }).metrics?.tls).toEqual({ ca: '/ca', cert: '/cert', key: '/key' });
  });

  it('are all in the manual', () => {
    const page = readFileSync(new URL('../../../../docs/reference/kubernetes-injection.md', import.meta.url), 'utf8');
    expect(POD_ANNOTATIONS.filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
  });
});
