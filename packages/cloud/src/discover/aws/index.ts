import { schema, Secret } from '@lictor/protocol/internal';
import { regionalEndpoint } from '../../aws/endpoints.ts';
import { findAwsIdentity } from '../../aws/identity.ts';
import { elementsAt, sendQuery, textAt } from '../../aws/query.ts';
import { type HeaderValues, signRequest } from '../../aws/signed-request.ts';
import { type CloudRequest, exchange, parseEndpoint } from '../../http.ts';
import { fields, requestJson } from '../json.ts';
import { during, readPages, type Search, urlBelow } from '../search.ts';

/** Makes a signed request for the endpoint of one search. */
export type Sign = (body: string, headers?: HeaderValues) => Promise<CloudRequest>;

const PRIVATE_V4 = ['privateIpAddress'];
/** The paths of an instance's addresses by `addr_type`. As in go-discover, any other type means `private_v4`. */
const ADDRESS_PATHS: ReadonlyMap<string | undefined, readonly string[]> = new Map([
  ['public_v4', ['ipAddress']],
  ['public_v6', ['networkInterfaceSet', 'item', 'ipv6AddressesSet', 'item', 'ipv6Address']],
]);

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

/** A container may be too many hops away for the answer with a session token, which then never arrives. */
const TOKEN_TIMEOUT_MS = 1000;

const taskMetadata = fields({ TaskARN: schema.string() });
const identityDocument = fields({ region: schema.string() });

/** Finds instances of EC2 or tasks of ECS by a tag. As in go-discover, an unknown `service` means EC2. */
export async function discoverAws(search: Search): Promise<readonly string[]> {
  const { args, env, signal } = search;
  const { access_key_id: accessKeyId = '', secret_access_key: secret = '', session_token: session = '' } = args;
  const region = args['region'] || (await during('cannot find the region', findOwnRegion(search)));
  const keys =
    secret === '' || accessKeyId === ''
      ? undefined
      : { accessKeyId, secretAccessKey: new Secret(secret), sessionToken: new Secret(session) };
  const identity = await findAwsIdentity({ region, keys });
  const credentials = await identity.credentials();
  const service = args['service'] === 'ecs' ? 'ecs' : 'ec2';
  const dualStack = env['AWS_USE_DUALSTACK_ENDPOINT']?.toLowerCase() === 'true' ? dualStackHost(service, region) : '';
  const endpoint = regionalEndpoint(service, region, args['endpoint'] || dualStack);
  const sign: Sign = async (body, headers) => ({ ...(await signRequest(endpoint, credentials, body, headers)), signal });
  return service === 'ecs' ? findTasks(args, sign) : findInstances(args, sign);
}

/** Only this host can be reached from a network without IPv4. */
function dualStackHost(service: string, region: string): string {
  return `${service}.${region}.${region.startsWith('cn-') ? 'api.amazonwebservices.com.cn' : 'api.aws'}`;
}

/** Returns the addresses of the running instances that have the tag. */
function findInstances(args: Search['args'], sign: Sign): Promise<string[]> {
  const path = ['reservationSet', 'item', 'instancesSet', 'item', ...(ADDRESS_PATHS.get(args['addr_type']) ?? PRIVATE_V4)];
  return readPages('ec2:DescribeInstances', async (next) => {
    const form = new URLSearchParams({
      Action: 'DescribeInstances',
      Version: '2016-11-15',
      'Filter.1.Name': `tag:${args['tag_key'] ?? ''}`,
      'Filter.1.Value.1': args['tag_value'] ?? '',
      'Filter.2.Name': 'instance-state-name',
      'Filter.2.Value.1': 'running',
      MaxResults: '1000',
      ...(next !== '' && { NextToken: next }),
    });
    const answer = await sendQuery(await sign(form.toString()));
    return { items: elementsAt(answer, ...path).map(({ text }) => text), next: textAt(answer, 'nextToken') };
  });
}

/** Returns the private addresses of the running tasks that have the tag. Only tasks with the network mode `awsvpc` have one. */
async function findTasks(args: Search['args'], sign: Sign): Promise<string[]> {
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

/** Asks the metadata service in which region this task or instance runs. Where that service is switched off, AWS_REGION applies. */
async function findOwnRegion(search: Search): Promise<string> {
  const { env } = search;
  const region = await (env['ECS_CONTAINER_METADATA_URI_V4'] ? regionOfTask(search) : regionOfInstance(search));
  if (region === '') throw new Error('set region in the entry');
  return region;
}

async function regionOfTask({ env, signal }: Search): Promise<string> {
  const url = urlBelow(parseEndpoint(env['ECS_CONTAINER_METADATA_URI_V4'] ?? '', 'ECS_CONTAINER_METADATA_URI_V4'), ['task']);
  const { TaskARN } = await requestJson(taskMetadata, { url, isDirect: true, signal });
  return TaskARN.split(':')[3] ?? '';
}

async function regionOfInstance({ env, signal }: Search): Promise<string> {
  if (env['AWS_EC2_METADATA_DISABLED']?.toLowerCase() === 'true') return env['AWS_REGION'] ?? '';
  const isIpv6 = env['AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE']?.toLowerCase() === 'ipv6';
  const address = env['AWS_EC2_METADATA_SERVICE_ENDPOINT'] || (isIpv6 ? 'http://[fd00:ec2::254]' : 'http://169.254.169.254');
  const service = parseEndpoint(address, 'AWS_EC2_METADATA_SERVICE_ENDPOINT');
  const token = await exchange({
    url: urlBelow(service, ['latest', 'api', 'token']),
    method: 'PUT',
    headers: { 'x-aws-ec2-metadata-token-ttl-seconds': '60' },
    isDirect: true,
    signal: AbortSignal.any([signal, AbortSignal.timeout(TOKEN_TIMEOUT_MS)]),
  }).catch(() => undefined);
  // Version 1 of the service answers without a token.
  const headers = token?.status === 200 ? { 'x-aws-ec2-metadata-token': token.text } : {};
  const url = urlBelow(service, ['latest', 'dynamic', 'instance-identity', 'document']);
  return (await requestJson(identityDocument, { url, headers, isDirect: true, signal })).region;
}
