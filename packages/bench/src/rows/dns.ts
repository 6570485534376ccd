import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { dnsLoad } from '../load/dns-load.ts';
import type { Row } from '../row.ts';
import { DevAgent } from '../targets/dev-agent.ts';
import { registerInstances } from './instances.ts';

const SERVICES = 500;
const INSTANCES_EACH = 3;
/** The number of nodes does not divide that of the services, so the instances of a service have different addresses. */
const NODES = 101;

/** Measurements of queries for 500 services in turn. */
export const dnsRows: readonly Row[] = ['A', 'SRV'].map((type) => ({
  name: `DNS ${type} over 500 services`,
  unit: 'req/s',
  better: 'more',
  goal: { ratio: 1.5 },
  needs: 'dnsperf',
  start: async (target, scope) => {
    const agent = await DevAgent.start(target, scope);
    await registerInstances(agent.port, { instances: SERVICES * INSTANCES_EACH, services: SERVICES, nodes: NODES });
    const queryFile = join(scope.createFolder(), 'queries');
    writeFileSync(queryFile, Array.from({ length: SERVICES }, (_, service) => `svc-${service}.service.consul ${type}\n`).join(''));
    return dnsLoad(agent.dnsPort, { program: agent, queryFile, records: INSTANCES_EACH });
  },
}));
