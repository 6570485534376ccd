import { beforeEach, describe, expect, it } from 'vitest';
import { signerOf, stubAwsEnvironment } from '../../testing/aws.ts';
import { ec2Page } from '../../testing/ec2.ts';
import { search } from '../../testing/search.ts';
import { type Answer, type Received, serve } from '../../testing/server.ts';

const TAG = { region: 'eu-west-1', tag_key: 'role', tag_value: 'a & b' };
const DUAL_STACK = `<privateIpAddress>10.0.0.1</privateIpAddress><ipAddress>192.0.2.1</ipAddress>
  <networkInterfaceSet><item><privateIpAddress>10.9.9.9</privateIpAddress><ipv6AddressesSet>
    <item><ipv6Address>2001:db8::1</ipv6Address></item><item><ipv6Address>2001:db8::2</ipv6Address></item>
  </ipv6AddressesSet></item></networkInterfaceSet>`;

function ec2({ body }: Received): Answer {
  const isSecond = new URLSearchParams(String(body)).get('NextToken') === 'b+=';
  return isSecond ? ec2Page(['<privateIpAddress>10.0.0.2</privateIpAddress>', '']) : ec2Page([DUAL_STACK], 'b+=');
}

beforeEach(() => stubAwsEnvironment());

describe('provider=aws', () => {
  it.each([
    [undefined, ['10.0.0.1', '10.0.0.2']],
    ['unknown', ['10.0.0.1', '10.0.0.2']],
    ['public_v4', ['192.0.2.1']],
    ['public_v6', ['2001:db8::1', '2001:db8::2']],
  ])('finds running instances on all pages, with addr_type %s', async (addr_type, expected) => {
    const { url, received } = await serve(ec2);
    expect(await search(url, 'aws', { ...TAG, addr_type })).toEqual(expected);
    expect(received.map((request) => signerOf(request))).toEqual(Array(2).fill('AKIDTEST eu-west-1 ec2'));
    expect(Object.fromEntries(new URLSearchParams(String(received[0]?.body)))).toMatchObject({
      Action: 'DescribeInstances',
      'Filter.1.Name': 'tag:role',
      'Filter.1.Value.1': 'a & b',
      'Filter.2.Value.1': 'running',
    });
  });

  it('prefers the keys of the entry', async () => {
    const { url, received } = await serve(() => ec2Page([]));
    await search(url, 'aws', { ...TAG, access_key_id: 'AKIDENTRY', secret_access_key: 'other', session_token: 'session' });
    expect(received.map((request) => [signerOf(request, 'other'), request.headers['x-amz-security-token']])).toEqual([
      ['AKIDENTRY eu-west-1 ec2', 'session'],
    ]);
  });

  it.each([
    ['version 2', 'token'],
    ['version 1', undefined],
  ])("takes the region and the instance's role from %s of the metadata service", async (_name, token) => {
    const role = { AccessKeyId: 'ASIAROLE', SecretAccessKey: 'role', Token: 't', Expiration: '2100-01-01T00:00:00Z' };
    const { url, received } = await serve(({ url: { pathname }, headers }) => {
      if (pathname === '/') return ec2Page([]);
      if (pathname === '/latest/api/token') return token === undefined ? [404, ''] : [200, token];
      if (headers['x-aws-ec2-metadata-token'] !== token) return [401, ''];
      if (pathname.endsWith('/document')) return [200, { region: 'ap-south-1' }];
      return [200, pathname.endsWith('/security-credentials/') ? 'joiner' : role];
    });
    stubAwsEnvironment({ AWS_ACCESS_KEY_ID: undefined, AWS_EC2_METADATA_DISABLED: undefined, AWS_EC2_METADATA_SERVICE_ENDPOINT: url });
    await search(url, 'aws', {});
    expect(received.slice(-1).map((request) => signerOf(request, 'role'))).toEqual(['ASIAROLE ap-south-1 ec2']);
  });

  it('asks no metadata service that is switched off', async () => {
    const { url, received } = await serve(ec2);
    await expect(search(url, 'aws', {}, { env: { AWS_EC2_METADATA_DISABLED: 'true' } })).rejects.toThrow('set region in the entry');
    expect(received).toEqual([]);
  });

  it.each<[Answer, RegExp]>([
    [
      [403, '<Errors><Error><Code>UnauthorizedOperation</Code><Message>canary</Message></Error></Errors>'],
      /^ec2:DescribeInstances: .* 403: UnauthorizedOperation$/,
    ],
    [[200, '<a>canary'], /is not XML$/],
    [ec2Page([], 'again'), /^ec2:DescribeInstances has more than 100 pages$/],
  ])('reports the answer %#', async (answer, message) => {
    await expect(search((await serve(() => answer)).url, 'aws', TAG)).rejects.toThrow(message);
  });
});

describe('provider=aws service=ecs', () => {
  const taskOf = (arn: string) => ({
    desiredStatus: arn === '1' ? 'STOPPED' : 'RUNNING',
    tags: [{ key: 'role', value: ['0', '1', '2', '149'].includes(arn) ? 'a & b' : 'other' }],
    attachments: arn === '2' ? [] : [{ details: [{ name: 'subnetId' }, { name: 'privateIPv4Address', value: `10.0.0.${arn}` }] }],
  });

  function ecs({ url, headers, body }: Received): Answer {
    if (url.pathname === '/v4/task') return [200, { TaskARN: 'arn:aws:ecs:us-west-2:1:task/c/1' }];
    const { nextToken, cluster, tasks } = JSON.parse(String(body)) as { nextToken?: string; cluster?: string; tasks?: string[] };
    if (tasks !== undefined) return tasks.length > 100 ? [400, {}] : [200, { tasks: tasks.map(taskOf) }];
    const more = nextToken === undefined ? { nextToken: 'more' } : {};
    if (String(headers['x-amz-target']).endsWith('.ListClusters')) return [200, { clusterArns: [nextToken ? 'full' : 'empty'], ...more }];
    const taskArns = Array.from({ length: 75 }, (_, at) => String(at + (nextToken ? 75 : 0)));
    return cluster === 'missing' ? [400, { __type: 'ClusterNotFoundException' }] : [200, cluster === 'full' ? { taskArns, ...more } : {}];
  }

  it("finds the running tasks of all clusters, in the task's own region", async () => {
    const { url, received } = await serve(ecs);
    const env = { ECS_CONTAINER_METADATA_URI_V4: `${url}/v4` };
    expect(await search(url, 'aws', { ...TAG, region: '', service: 'ecs' }, { env })).toEqual(['10.0.0.0', '10.0.0.149']);
    expect(new Set(received.slice(1).map((request) => signerOf(request)))).toEqual(new Set(['AKIDTEST us-west-2 ecs']));
  });

  it('looks only into ecs_cluster and ecs_family', async () => {
    const { url, received } = await serve(ecs);
    const args = { ...TAG, service: 'ecs', ecs_cluster: 'missing', ecs_family: 'servers' };
    await expect(search(url, 'aws', args)).rejects.toThrow(/^ecs:ListTasks: .* 400: ClusterNotFoundException$/);
    expect(received.map(({ body }) => String(body))).toEqual(['{"cluster":"missing","desiredStatus":"RUNNING","family":"servers"}']);
  });
});
