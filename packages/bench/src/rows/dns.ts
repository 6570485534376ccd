import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { dnsLoad, srvLoad } from '../load/dns-load.ts';
import type { Row } from '../row.ts';
import { DevAgent } from '../targets/agent.ts';
import { registerInstances } from './instances.ts';

const LARGE_SERVICES = 40;
const LARGE_INSTANCES_EACH = 60;

const SECOND_CORE = { unit: 'req/s', better: 'more', goal: { ratio: 1.6 }, peer: 'one thread', warmUpMs: 3000 } as const;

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

/** Measurements of an agent that may start threads against one that may not. The client needs little of the machine. */
export const dnsThreadRows: readonly Row[] = [
  {
    ...SECOND_CORE,
    name: 'a second core: DNS SRV of 60 instances',
    start: async (target, scope) => {
      const agent = await DevAgent.start(target, scope);
      await registerInstances(agent.port, { instances: LARGE_SERVICES * LARGE_INSTANCES_EACH, services: LARGE_SERVICES, nodes: NODES });
      const services = Array.from({ length: LARGE_SERVICES }, (_, service) => `svc-${service}`);
      return srvLoad(agent.dnsPort, services, { program: agent, callers: 128, records: LARGE_INSTANCES_EACH });
    },
  },
];
