import { schema } from '@lictor/protocol/internal';
import { exchange, parseEndpoint } from '../../http.ts';
import { fields, requestJson } from '../json.ts';
import type { Search } from '../search.ts';
import { urlBelow } from '../url.ts';

/** A container may be too many hops away for the answer with a session token, which then never arrives. */
const TOKEN_TIMEOUT_MS = 1000;

const taskMetadata = fields({ TaskARN: schema.string() });
const identityDocument = fields({ region: schema.string() });

/** Asks the metadata service in which region this task or instance runs. Where that service is switched off, AWS_REGION applies. */
export async function findOwnRegion(search: Search): Promise<string> {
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
