import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { Validator } from '@seriousme/openapi-schema-validator';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ask, startAclCluster } from '../acl/testing/harness.ts';

const REFERENCE = new URL('../../../../../docs/reference/http.md', import.meta.url);
const OWN_ROW = /^\| (\w+) \| `([^`:]+)[^`]*` \| [a-z:]+ \| \**Lictor's own/gm;

type Content = { readonly content?: Record<string, { readonly schema: object }> };
interface Operation {
  readonly operationId: string;
  readonly parameters?: readonly { readonly name: string; readonly in: string }[];
  readonly requestBody?: Content;
  readonly responses: { readonly 200: Content };
}
type Document = { readonly paths: Record<string, Record<string, Operation>>; readonly components: object };

const BODIES: Readonly<Record<string, unknown>> = {
  followProxySnapshot: { Service: 'web', Upstreams: [{ Name: 'api' }] },
  reportTraffic: { Edges: [{ Source: 'web', Destination: 'db', Allowed: 1 }] },
  applyConfigEntries: [{ Kind: 'service-defaults', Name: 'db' }],
};

async function start() {
  const started = await startAclCluster({ clients: 0, hcl: 'ui_config { enabled = true content_path = "/mesh/" }' });
  const text = await (await fetch(`${started.agent.httpAddress}/mesh/api/openapi.json`)).text();
  const document = JSON.parse(text) as Document;
  const operations = Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ ...operation, path, method: method.toUpperCase() })),
  );
  return { ...started, document, operations };
}

/** The document leaves room for later fields. The answers of this version must have none that it lacks. */
function faultsOf(value: unknown, schema: object | undefined, { components }: Document): unknown {
  const closed = JSON.parse(JSON.stringify({ allOf: [schema ?? false], components }), (_key, part: unknown) =>
    typeof part === 'object' && part !== null && 'properties' in part ? { additionalProperties: false, ...part } : part,
  ) as object;
  const validate = new Ajv2020({ keywords: ['components'], formats: { 'date-time': /^\d{4}-\d\d-\d\dT/ } }).compile(closed);
  return validate(value) ? [] : validate.errors;
}

/** The JSON of an answer, or of the first item of a stream. */
async function firstValue({ body }: Response): Promise<unknown> {
  const input = Readable.from(body!);
  for await (const line of createInterface(input).on('error', () => undefined)) {
    if (line === '' || line === ':') continue;
    input.on('error', () => undefined).destroy();
    return JSON.parse(line.replace(/^data: /, '')) as unknown;
  }
  return undefined;
}

describe('api/openapi.json', () => {
  it("is valid, and has exactly Lictor's own endpoints", async () => {
    const { document, operations } = await start();
    expect(await new Validator().validate(document)).toEqual({ valid: true });
    const own = [...readFileSync(REFERENCE, 'utf8').matchAll(OWN_ROW)].map(([, method, path]) => `${method} ${path}`);
    const described = operations.map(({ method, path }) => `${method} ${path.replace(/\{.*/, '')}`);
    expect(described.toSorted()).toEqual([...own, 'GET /mesh/api/events', 'GET /mesh/api/settings'].toSorted());
  });

  it('describes the answers of a mesh with traffic', async () => {
    const { cluster, agent, manage, createToken, document, operations } = await start();
    const program = createServer((_request, response) => response.end());
    await new Promise<void>((resolve) => program.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void program.close());
    await manage('PUT config', { Kind: 'service-defaults', Name: 'api', Protocol: 'http' });
    await manage('PUT config', { Kind: 'service-intentions', Name: 'api', Audit: true, Sources: [{ Name: '*', Action: 'deny' }] });
    await agent.addService({ name: 'api', port: (program.address() as AddressInfo).port });
    const web = await agent.addService({ name: 'web', port: 9, upstreams: ['api'] });
    await expect.poll(async () => (await fetch(`http://127.0.0.1:${web.upstreamPort('api')}/`)).status).toBe(200);
    const Proxy = { DestinationServiceName: 'ring', LocalServicePort: 80, TransparentProxy: { DialedDirectly: true } };
    const Service = { Kind: 'connect-proxy', Service: 'ring-proxy', Address: '127.0.0.9', Port: 1, Proxy };
    await manage('PUT catalog/register', { Node: 'pod', Address: '127.0.0.9', Service });
    const learner = await createToken('key "a" { policy = "read" }');
    await manage(`PUT acl/learn/${learner.accessor}/start`);
    await ask(agent, learner.secret, 'GET kv/a');
    await expect.poll(() => manage('GET acl/learn')).toContain('"Segment"');
    await expect.poll(() => manage('GET connect/intentions/suggest')).toContain('"PassesBy"');

    const values: Readonly<Record<string, string>> = {
      accessor: learner.accessor,
      action: 'stop',
      address: '127.0.0.9:80',
      resource: 'key',
      name: 'a',
      dc: 'dc1',
      index: '0',
      wait: '1s',
      plan: 'true',
      id: 'web-sidecar-proxy',
      service: 'web',
      source: 'web',
      destination: 'api',
      window: '15m',
      series: 'true',
      watch: '/v1/kv/a',
      method: 'GET',
      path: '/',
      header: 'accept: text/plain',
      status: '5xx',
      fingerprint: '0123456789abcdef',
      outcome: 'trouble',
    };
    for (const { operationId, method, path, parameters = [], requestBody, responses } of operations) {
      const url = new URL(
        path.replace(/\{(\w+)\}/g, (_all, name: string) => values[name]!),
        agent.httpAddress,
      );
      for (const parameter of parameters) if (parameter.in === 'query') url.searchParams.set(parameter.name, values[parameter.name]!);
      const body = BODIES[operationId];
      if (requestBody) expect(faultsOf(body, requestBody.content?.['application/json']?.schema, document), operationId).toEqual([]);
      const response = await fetch(url, { method, headers: { 'X-Consul-Token': cluster.managementToken }, body: JSON.stringify(body) });
      expect(response.status, operationId).toBe(200);
      const { content } = responses[200];
      const [type = ''] = (response.headers.get('content-type') ?? '').split(';');
      if (content === undefined) expect(await response.text(), operationId).toBe('');
      else expect(faultsOf(await firstValue(response), content[type]?.schema, document), operationId).toEqual([]);
    }
  });
});
