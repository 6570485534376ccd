import { type HttpCall, httpCall } from '../load/http-load.ts';
import { sendAll } from '../load/send-all.ts';
import type { Row } from '../row.ts';
import { DevAgent } from '../targets/agent.ts';
import { costRow } from './define.ts';
import { rateRow } from './http.ts';

const INSTANCES = 20_000;
const SERVICES = 1000;

/** Measurements of a large catalog. */
export const catalogRows: readonly Row[] = [
  rateRow('catalog register', { ratio: 1 }, () => Promise.resolve(Array.from({ length: 5000 }, (_, position) => registration(position)))),
  rateRow('catalog/services with 20,000 instances', { ratio: 20 }, async ({ port }, scope) => {
    await sendAll(port, scope.sized(INSTANCES), registration);
    return [httpCall('GET', '/v1/catalog/services', '"svc-0"')];
  }),
  costRow('memory for 20,000 instances', 'MiB', { atMost: 160 }, async (target, scope) => {
    const agent = await DevAgent.start(target, scope);
    await sendAll(agent.port, 100, registration);
    const beforeMib = agent.rssMib();
    await sendAll(agent.port, scope.sized(INSTANCES), registration);
    return agent.rssMib() - beforeMib;
  }),
];

function registration(position: number): HttpCall {
  const service = `svc-${position % SERVICES}`;
  const id = `${service}-${position}`;
  const body = {
    Node: `node-${position % 200}`,
    Address: '127.0.0.1',
    Service: { ID: id, Service: service, Port: 8000, Tags: ['v1', 'primary'], Meta: { version: '1' } },
    Check: { CheckID: `service:${id}`, Name: 'alive', Status: 'passing', ServiceID: id },
  };
  return httpCall('PUT', '/v1/catalog/register', 'true', { body: JSON.stringify(body) });
}
