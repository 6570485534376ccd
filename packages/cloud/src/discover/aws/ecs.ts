import { schema } from '@lictor/protocol/internal';
import { during } from '../during.ts';
import { fields, requestJson } from '../json.ts';
import { readPages } from '../pages.ts';
import type { Search } from '../search.ts';
import type { Sign } from './sign.ts';

/** DescribeTasks takes at most this many. */
const TASKS_PER_CALL = 100;

const { list, string } = schema;
const arnPage = fields({ clusterArns: list(string()), taskArns: list(string()), nextToken: string() });
const described = fields({
  tasks: list(
    fields({
      desiredStatus: string(),
      tags: list(fields({ key: string(), value: string() })),
      attachments: list(fields({ details: list(fields({ name: string(), value: string() })) })),
    }),
  ),
});

/** Returns the private addresses of the running tasks that have the tag. Only tasks with the network mode `awsvpc` have one. */
export async function findTasks(args: Search['args'], sign: Sign): Promise<string[]> {
  const { ecs_cluster: onlyCluster, ecs_family: family, tag_key: tagKey, tag_value: tagValue = '' } = args;
  const addresses: string[] = [];
  for (const cluster of onlyCluster ? [onlyCluster] : await listArns(sign, 'ListClusters', {})) {
    const arns = await listArns(sign, 'ListTasks', { cluster, desiredStatus: 'RUNNING', ...(family && { family }) });
    while (arns.length > 0) {
      const input = { cluster, tasks: arns.splice(0, TASKS_PER_CALL), include: ['TAGS'] };
      const { tasks } = await during('ecs:DescribeTasks', call(sign, 'DescribeTasks', input, described));
      for (const { desiredStatus, tags, attachments } of tasks) {
        const isWanted = desiredStatus === 'RUNNING' && tags.some(({ key, value }) => key === tagKey && value === tagValue);
        const address = attachments.flatMap(({ details }) => details).find(({ name }) => name === 'privateIPv4Address');
        if (isWanted && address !== undefined) addresses.push(address.value);
      }
    }
  }
  return addresses;
}

function listArns(sign: Sign, action: 'ListClusters' | 'ListTasks', input: object): Promise<string[]> {
  return readPages(`ecs:${action}`, async (next) => {
    const page = await call(sign, action, { ...input, ...(next !== '' && { nextToken: next }) }, arnPage);
    return { items: action === 'ListClusters' ? page.clusterArns : page.taskArns, next: page.nextToken };
  });
}

async function call<Value>(sign: Sign, action: string, input: object, shape: schema.Schema<Value>): Promise<Value> {
  const headers = { 'Content-Type': 'application/x-amz-json-1.1', 'X-Amz-Target': `AmazonEC2ContainerServiceV20141113.${action}` };
  return requestJson(shape, await sign(JSON.stringify(input), headers));
}
