import { type Fields, SAMPLE_ENTRIES, typeOfKind } from '@lictor/mesh/internal/testing';
import type { ProxySnapshot, schema } from '@lictor/protocol/internal';
import { startCluster } from '@lictor/testing/cluster';
import { buildResources } from '@lictor/xds/internal';
import { describe, expect, it, onTestFinished } from 'vitest';

/** The blocks to which Consul gives a meaning when they are empty, by the end of their path. docs/reference/http.md lists them. */
const EXCEPTIONS = [
  '.Overrides.Limits',
  '.Overrides.PassiveHealthCheck',
  '.Defaults.Limits',
  'UpstreamConfig.Defaults.PassiveHealthCheck',
  '.PrioritizeByLocality',
  '.RetryFilter',
  '.ExtAuthz',
  '.CacheConfig',
  '.RetryPolicy',
];

const upstreams = ['api', 'db', 'old'].map((DestinationName, at) => ({ DestinationName, LocalBindPort: 7000 + at }));
const PROXIES = [
  { Name: 'web-proxy', Kind: 'connect-proxy', Proxy: { DestinationServiceName: 'web', LocalServicePort: 80, Upstreams: upstreams } },
  { Name: 'ingress', Kind: 'ingress-gateway' },
  { Name: 'edge', Kind: 'api-gateway' },
  { Name: 'egress', Kind: 'terminating-gateway' },
];

describe('empty blocks in all fields of all config entries', () => {
  it('give sidecars and gateways the same configuration as absent ones', async () => {
    const filled = SAMPLE_ENTRIES.map((entry) => fill(typeOfKind(entry.Kind), entry, entry.Kind));
    const [plain, empty] = await Promise.all([startMesh(SAMPLE_ENTRIES), startMesh(filled)]);
    for (const { Name } of PROXIES) {
      await expect.poll(() => plain(Name).then(JSON.stringify), { timeout: 20_000 }).toContain(Name === 'egress' ? 'spare' : 'v1.api');
      await expect
        .poll(async () => [await empty(Name), await plain(Name)], { timeout: 20_000 })
        .toSatisfy(([a, b]) => {
          expect(a).toEqual(b);
          return true;
        });
    }
  }, 120_000);
});

/** Adds an empty block, at every depth, wherever an entry could have one. */
function fill(type: schema.SchemaType, value: unknown, path: string): unknown {
  if (type.kind === 'list') return (value as readonly unknown[]).map((item) => fill(type.item, item, path));
  const members = value as Fields;
  if (type.kind === 'record') return Object.fromEntries(Object.entries(members).map(([key, item]) => [key, fill(type.item, item, path)]));
  if (type.kind !== 'object') return value;
  const filled = Object.entries(type.fields).flatMap(([name, field]) => {
    const at = `${path}.${name}`;
    const isFilled = field.type.kind === 'object' && !EXCEPTIONS.some((end) => at.endsWith(end));
    const member = members[name] ?? (isFilled ? {} : undefined);
    return member === undefined ? [] : [[name, fill(field.type, member, at)]];
  });
  return Object.fromEntries(filled);
}

/** Starts an agent with these entries. Returns a function that reads Envoy's resources for a proxy, without keys and the cluster's id. */
async function startMesh(entries: readonly unknown[]): Promise<(proxy: string) => Promise<unknown>> {
  const cluster = await startCluster({ servers: 1 });
  onTestFinished(() => cluster.stop());
  const send = async (method: string, path: string, body: unknown): Promise<Response> => {
    const response = await fetch(cluster.servers[0]?.httpAddress + path, { method, body: JSON.stringify(body) });
    if (!response.ok) throw new Error(`${await response.text()} for ${JSON.stringify(body)}`);
    return response;
  };
  for (const entry of entries) await send('PUT', '/v1/config', entry);
  for (const proxy of PROXIES) await send('PUT', '/v1/agent/service/register', { ...proxy, Port: 9000 });
  return async (ProxyID) => {
    const { body } = await send('POST', '/v1/agent/lictor/proxy-snapshot', { ProxyID });
    let text = '';
    for await (const chunk of body?.pipeThrough(new TextDecoderStream()) ?? []) if ((text += chunk).includes('\n')) break;
    const snapshot = JSON.parse(text.slice(0, text.indexOf('\n'))) as ProxySnapshot;
    const resources = JSON.stringify(buildResources(snapshot), omitEmptyList);
    const clusterId = snapshot.Roots.TrustDomain.slice(0, snapshot.Roots.TrustDomain.indexOf('.'));
    return JSON.parse(resources.replaceAll(clusterId, 'ID').replaceAll(/-----BEGIN[^"]*/g, 'PEM')) as unknown;
  };
}

/** Protocol Buffers do not tell an empty list from an absent one. */
function omitEmptyList(_key: string, value: unknown): unknown {
  return Array.isArray(value) && value.length === 0 ? undefined : value;
}
