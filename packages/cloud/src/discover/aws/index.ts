import { Secret } from '@lictor/protocol/internal';
import { regionalEndpoint } from '../../aws/endpoints.ts';
import { findAwsIdentity } from '../../aws/identity.ts';
import { signRequest } from '../../aws/signed-request.ts';
import { during } from '../during.ts';
import type { Search } from '../search.ts';
import { findInstances } from './ec2.ts';
import { findTasks } from './ecs.ts';
import { findOwnRegion } from './region.ts';
import type { Sign } from './sign.ts';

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
