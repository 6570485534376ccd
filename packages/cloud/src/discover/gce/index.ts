import { schema } from '@lictor/protocol/internal';
import { parseEndpoint } from '../../http.ts';
import { fields, requestJson, requestText } from '../json.ts';
import { during, readPages, type Search, urlBelow } from '../search.ts';
import { logInToGoogle, metadataRequest } from './credentials.ts';

/** A project has more than a hundred zones, and each takes a request. */
const ZONES_AT_ONCE = 8;

const { list, record, string } = schema;
const zone = fields({ name: string() });
const instance = fields({
  tags: fields({ items: list(string()) }),
  labels: record(string()),
  networkInterfaces: list(fields({ networkIP: string() })),
});

/** Finds the instances of Compute Engine that have a network tag, a label or both, and returns the private address of each one's first interface. */
export async function discoverGce(search: Search): Promise<readonly string[]> {
  const { args, signal } = search;
  const { zone_pattern: pattern, tag_value: tag, label_key: label, label_value: labelValue } = args;
  if (!label !== !labelValue) throw new Error('set both label_key and label_value, or neither');
  if (!tag && !label) throw new Error('set tag_value, or label_key and label_value');
  const api = parseEndpoint(args['endpoint'] || 'compute.googleapis.com', 'endpoint');
  const project =
    args['project_name'] || (await during('cannot find the project', requestText(metadataRequest(search, 'project', 'project-id'))));
  const headers = { authorization: await during('cannot log in', logInToGoogle(search)) };
  const listAll = <Item>(name: string, item: schema.Schema<Item>, path: readonly string[], query: Record<string, string | undefined>) =>
    readPages(name, async (pageToken) => {
      const url = urlBelow(api, ['compute', 'v1', 'projects', project, ...path], { ...query, pageToken });
      const page = await requestJson(fields({ items: list(item), nextPageToken: string() }), { url, headers, signal });
      return { items: page.items, next: page.nextPageToken };
    });

  const zones = await listAll('compute.zones.list', zone, ['zones'], { filter: pattern && `name eq ${pattern}` });
  const addresses: string[] = [];
  // Whole instances would make a page a hundred times as large.
  const query = { fields: 'nextPageToken,items(tags/items,labels,networkInterfaces/networkIP)' };
  while (zones.length > 0) {
    const lists = zones
      .splice(0, ZONES_AT_ONCE)
      .map(({ name }) => listAll('compute.instances.list', instance, ['zones', name, 'instances'], query));
    for (const { tags, labels, networkInterfaces } of (await Promise.all(lists)).flat()) {
      if ((!tag || tags.items.includes(tag)) && (!label || labels[label] === labelValue))
        addresses.push(networkInterfaces[0]?.networkIP ?? '');
    }
  }
  return addresses;
}
