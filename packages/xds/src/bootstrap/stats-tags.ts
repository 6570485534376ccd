import type { ProtoMessage } from '../proto/index.ts';
import type { BootstrapOptions } from './options.ts';

type TagSpecifier = ProtoMessage<'envoy.config.metrics.v3.TagSpecifier'>;

// The forms of names in Envoy's statistics. `<tag>` is one label, `{tag:...}` spans several, and `[...]` is optional.
const TARGET = '[<custom_hash>~][<service_subset>.]<service>.<namespace>.[<partition>.]<datacenter>';
const CLUSTER = `{full_target:{target:${TARGET}}.<routing_type>.<trust_domain>}.consul.`;
const LOCAL_CLUSTER = `${TARGET}.internal[<version>].<trust_domain>.consul.`;
const PEER_CLUSTER = '<service>.[<namespace>.]<peer>.external.<trust_domain>.consul.';
const UPSTREAM = '<service>[.<namespace>][.<partition>].<datacenter>.';
const PEER_UPSTREAM = '<service>[.<namespace>].<peer>.';

const CLUSTER_TAGS = ['custom_hash', 'service_subset', 'service', 'namespace', 'routing_type', 'trust_domain', 'target', 'full_target'];

/** The tags of Consul, on which dashboards rely, and the user's own, each `name=value` or `name`. */
export function buildStatsTags(options: BootstrapOptions, ownTags: readonly string[]): TagSpecifier[] {
  const fixed = new Map([
    ['local_cluster', options.service],
    ['consul.source.service', options.service],
    ['consul.source.namespace', 'default'],
    ['consul.source.partition', 'default'],
    ['consul.source.datacenter', options.datacenter],
    ...ownTags.map(parseTag),
  ]);
  const extracted = [
    ...extract('consul.destination', 'cluster.[passthrough~]', CLUSTER, CLUSTER_TAGS),
    ...extract('consul.destination', 'cluster.[passthrough~]', LOCAL_CLUSTER, ['partition', 'datacenter']),
    ...extract('consul.destination', 'cluster.', PEER_CLUSTER, ['peer']),
    ...extract('consul.upstream', '(?:tcp|http).upstream[_peered].', UPSTREAM, ['service', 'namespace']),
    ...extract('consul.upstream', '(?:tcp|http).upstream.', UPSTREAM, ['partition', 'datacenter']),
    ...extract('consul.upstream', '(?:tcp|http).upstream_peered.', PEER_UPSTREAM, ['peer']),
  ];
  const deprecated = [
    ...extract('consul', 'cluster.', CLUSTER, CLUSTER_TAGS),
    ...extract('consul', 'cluster.', LOCAL_CLUSTER, ['datacenter']),
  ];
  return [
    ...[...fixed].filter(([, value]) => value !== '').map(([tag_name, fixed_value]) => ({ tag_name, fixed_value })),
    ...extracted,
    ...(options.omitsDeprecatedTags ? [] : deprecated),
  ];
}

function parseTag(text: string): readonly [string, string] {
  const [name = '', ...value] = text.split('=');
  return [name.toLowerCase(), value.length === 0 ? '1' : value.join('=')];
}

/** Envoy removes the first group of an expression from the statistic's name, and takes the second as the tag's value. */
function extract(family: string, prefix: string, form: string, tags: readonly string[]): TagSpecifier[] {
  return tags.map((tag) => ({
    tag_name: `${family}.${tag}`,
    regex: `^${prefix}(${form})`
      .replaceAll('.', '\\.')
      .replaceAll('[', '(?:')
      .replaceAll(']', ')?')
      .replaceAll(/\{(\w+):/g, (_, name) => (name === tag ? '(' : '(?:'))
      .replaceAll('}', ')')
      .replaceAll(/<(\w+)>/g, (_, name) => (name === tag ? '([^.]+)' : '[^.]+')),
  }));
}
