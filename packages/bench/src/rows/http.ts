import { type Answer, answerTo } from '../load/answer.ts';
import { requestBytes } from '../load/http-load.ts';
import { measureRate } from '../load/rate.ts';
import type { Row } from '../row.ts';
import { withBareServer } from '../targets/bare-target.ts';
import type { DevAgent } from '../targets/target.ts';
import { withAgent } from './agent.ts';

const LOAD = { host: '127.0.0.1', connections: 32, warmUpMs: 1000, durationMs: 3000 };

/** Measurements of common requests over 32 persistent connections. */
export const httpRows: readonly Row[] = [
  rateRow('KV GET', 1.3, {
    prepare: (agent) => agent.api('PUT', '/v1/kv/bench/key', 'x'.repeat(100)),
    request: constant(requestBytes('GET', '/v1/kv/bench/key')),
  }),
  rateRow('KV PUT', 1.0, {
    request: (sequence) => requestBytes('PUT', `/v1/kv/bench/${sequence % 1000}`, 'x'.repeat(100)),
  }),
  rateRow('health of a service with 10 instances', 1.5, {
    prepare: registerInstances(10),
    request: constant(requestBytes('GET', '/v1/health/service/bench?passing')),
  }),
  rateRow('connect authorize', 1.5, {
    prepare: prepareAuthorize,
    request: () => authorizeRequest,
  }),
  rateRow('connect leaf (cached)', 1.5, {
    prepare: (agent) => agent.api('GET', '/v1/agent/connect/ca/leaf/bench'),
    request: constant(requestBytes('GET', '/v1/agent/connect/ca/leaf/bench')),
  }),
  rateRow('connect roots (cached)', 1.5, {
    prepare: (agent) => agent.api('GET', '/v1/agent/connect/ca/roots'),
    request: constant(requestBytes('GET', '/v1/agent/connect/ca/roots')),
  }),
];

let authorizeRequest: Buffer = Buffer.alloc(0);

async function prepareAuthorize(agent: DevAgent): Promise<void> {
  authorizeRequest = requestBytes('POST', '/v1/agent/connect/authorize', await authorizeBody(agent));
}

export async function authorizeBody(agent: DevAgent): Promise<string> {
  const roots = (await (await agent.api('GET', '/v1/agent/connect/ca/roots')).json()) as { TrustDomain: string };
  const body = {
    Target: 'bench',
    ClientCertURI: `spiffe://${roots.TrustDomain}/ns/default/dc/dc1/svc/web`,
    ClientCertSerial: '01',
  };
  return JSON.stringify(body);
}

interface RateRowOptions {
  readonly prepare?: (agent: DevAgent) => Promise<unknown>;
  readonly request: (sequence: number) => Buffer;
}

/** A row of requests per second to one agent. */
export function rateRow(name: string, ratio: number, { prepare, request }: RateRowOptions): Row {
  let answer: Answer | undefined;
  return {
    name,
    unit: 'req/s',
    better: 'more',
    goal: { ratio },
    measure: (target) =>
      withAgent(target, async (agent) => {
        await prepare?.(agent);
        if (target.name === 'lictor') answer = await answerTo(agent.port, request(0));
        return measureRate({ ...LOAD, port: agent.port, request, processorMs: () => agent.processorMs() });
      }),
    measureBareServer: async () => {
      if (answer === undefined) throw new Error('Lictor is measured first');
      return withBareServer(answer, async (port) => {
        const { perSecond } = await measureRate({ ...LOAD, port, request, processorMs: () => 0 });
        return perSecond;
      });
    },
  };
}

export function registerInstances(count: number, service = 'bench'): (agent: DevAgent) => Promise<void> {
  return async (agent) => {
    for (let position = 0; position < count; position++) {
      await agent.api('PUT', '/v1/catalog/register', {
        Node: `node-${position % 100}`,
        Address: `127.1.${Math.floor(position / 250)}.${position % 250}`,
        Service: { ID: `${service}-${position}`, Service: service, Port: 8000, Tags: ['v1'] },
        Check: { CheckID: `service:${service}-${position}`, Name: 'alive', Status: 'passing', ServiceID: `${service}-${position}` },
      });
    }
  };
}

function constant(request: Buffer): () => Buffer {
  return () => request;
}
