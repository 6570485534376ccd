import { srvLoad } from '../load/srv-load.ts';
import type { Row } from '../row.ts';
import { DevAgent } from '../targets/dev-agent.ts';
import { registerInstances } from './instances.ts';

const SERVICES = 40;
const INSTANCES_EACH = 60;

const SECOND_CORE = { unit: 'req/s', better: 'more', goal: { ratio: 1.6 }, peer: 'one thread', warmUpMs: 3000 } as const;

/** Measurements of an agent that may start threads against one that may not. The client needs little of the machine. */
export const threadRows: readonly Row[] = [
  {
    ...SECOND_CORE,
    name: 'a second core: DNS SRV of 60 instances',
    start: async (target, scope) => {
      const agent = await DevAgent.start(target, scope);
      await registerInstances(agent.port, { instances: SERVICES * INSTANCES_EACH, services: SERVICES, nodes: 101 });
      const services = Array.from({ length: SERVICES }, (_, service) => `svc-${service}`);
      return srvLoad(agent.dnsPort, services, { program: agent, callers: 128, records: INSTANCES_EACH });
    },
  },
];
