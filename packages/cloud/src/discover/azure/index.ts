import { schema } from '@lictor/protocol/internal';
import { parseEndpoint } from '../../http.ts';
import { fields, requestJson } from '../json.ts';
import { during, readPages, type Search, urlBelow } from '../search.ts';
import { azureCloudOf, logInToAzure } from './credentials.ts';

/** This is the version that go-discover asks for, which has both lists. */
const API_VERSION = '2015-06-15';

const { list, record, string } = schema;
const interfacePage = fields({
  value: list(
    fields({
      tags: record(string()),
      properties: fields({ ipConfigurations: list(fields({ properties: fields({ privateIPAddress: string() }) })) }),
    }),
  ),
  nextLink: string(),
});

/** Returns the private addresses of the network interfaces that have a tag, or that belong to a scale set. */
export async function discoverAzure(search: Search): Promise<readonly string[]> {
  const { args, env, signal } = search;
  const { tag_name: tagName, tag_value: tagValue } = args;
  const subscription = args['subscription_id'] ?? env['ARM_SUBSCRIPTION_ID'];
  if (!subscription) throw new Error('set subscription_id in the entry, or ARM_SUBSCRIPTION_ID');
  const cloud = azureCloudOf(env);
  const api = parseEndpoint(args['endpoint'] || cloud.manager, 'endpoint');
  const first = urlBelow(api, ['subscriptions', subscription, ...ownerPath(args), 'networkInterfaces'], { 'api-version': API_VERSION });
  const headers = { authorization: await during('cannot log in', logInToAzure(search, cloud)) };
  const interfaces = await readPages('the list of network interfaces', async (next) => {
    const url = next === '' ? first : URL.parse(next);
    // The request carries the access token.
    if (url?.origin !== api.origin) throw new Error(`the link to its next page does not lead to ${api.host}`);
    const page = await requestJson(interfacePage, { url, headers, signal });
    return { items: page.value, next: page.nextLink };
  });
  if (interfaces.length === 0) throw new Error('no interfaces');
  return interfaces
    .filter(({ tags }) => !tagName || tags[tagName] === tagValue)
    .flatMap(({ properties }) => properties.ipConfigurations.map((configuration) => configuration.properties.privateIPAddress));
}

function ownerPath({ tag_name, tag_value, resource_group, vm_scale_set }: Search['args']): readonly string[] {
  if (tag_name && tag_value && !resource_group && !vm_scale_set) return ['providers', 'Microsoft.Network'];
  if (resource_group && vm_scale_set && !tag_name && !tag_value) {
    return ['resourceGroups', resource_group, 'providers', 'Microsoft.Compute', 'virtualMachineScaleSets', vm_scale_set];
  }
  throw new Error('unclear configuration: use either tag_name and tag_value, or resource_group and vm_scale_set');
}
