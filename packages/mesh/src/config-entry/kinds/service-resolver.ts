import { formatDuration, isSameName, rejected, type schema } from '@lictor/protocol/internal';
import { requireName, validateMeta } from '../../field-rules.ts';
import { boolean, commonFields, duration, list, object, pointer, record, string, toggle } from '../../fields.ts';
import { FilterError } from '../../filter/filter-error.ts';
import { parseExpression } from '../../filter/parse.ts';
import { invalidField, quote, rejectedAt, validateAt, validateEach } from '../../problems.ts';
import { defineKind } from '../kind.ts';
import { loadBalancer, validateLoadBalancer, validateLocalityMode } from './load-balancer.ts';

const target = {
  Service: string(),
  ServiceSubset: string(),
  Namespace: string(),
  Partition: string(),
  Datacenter: string(),
  Peer: string(),
};

const entrySchema = object({
  ...commonFields,
  DefaultSubset: string(),
  Subsets: record(object({ Filter: string(), OnlyPassing: boolean() })),
  Redirect: toggle(object({ ...target, SamenessGroup: string() })),
  Failover: record(
    object({
      Service: string(),
      ServiceSubset: string(),
      Namespace: string(),
      Datacenters: list(string()),
      Targets: list(object(target)),
      Policy: pointer(object({ Mode: string(), Regions: list(string()) })),
      SamenessGroup: string(),
    }),
  ),
  PrioritizeByLocality: pointer(object({ Mode: string() })),
  ConnectTimeout: duration(),
  RequestTimeout: duration(),
  LoadBalancer: pointer(loadBalancer),
});
export type ServiceResolver = schema.Infer<typeof entrySchema>;
type Redirect = NonNullable<ServiceResolver['Redirect']>;
type Failover = ServiceResolver['Failover'][string];

/** A resolver that sets none of these fields is the default one. */
export const RESOLVER_FIELDS = Object.keys(entrySchema.fields).filter((name) => !(name in commonFields));

const SUBSET_NAME = /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/;
const SUBSET_MAX_LENGTH = 63;

export const serviceResolver = defineKind({
  kind: 'service-resolver',
  schema: entrySchema,
  validate: (entry) => {
    requireName(entry.Name);
    validateMeta(entry.Meta);
    validateSubsets(entry);
    validateLocalityMode(entry.PrioritizeByLocality?.Mode);
    if (entry.Redirect !== undefined) validateRedirect(entry, entry.Redirect);
    for (const [subset, failover] of Object.entries(entry.Failover))
      validateAt(['Failover', subset], failover, () => validateFailover(entry, subset, failover));
    if (entry.ConnectTimeout < 0)
      throw rejectedAt(['ConnectTimeout'], `Bad ConnectTimeout '${formatDuration(entry.ConnectTimeout)}', must be >= 0`);
    if (entry.RequestTimeout < 0)
      throw rejectedAt(['RequestTimeout'], `Bad RequestTimeout '${formatDuration(entry.RequestTimeout)}', must be >= 0`);
    validateAt(['LoadBalancer'], entry.LoadBalancer, validateLoadBalancer);
  },
});

function validateSubsets(entry: ServiceResolver): void {
  for (const [name, subset] of Object.entries(entry.Subsets)) {
    if (name === '') throw rejectedAt(['Subsets'], 'Subset defined with empty name');
    if (name.length > SUBSET_MAX_LENGTH)
      throw rejectedAt(['Subsets'], `Subset ${quote(name)} is invalid: must be non-empty and 63 characters or fewer`);
    if (!SUBSET_NAME.test(name)) {
      throw rejectedAt(
        ['Subsets'],
        `Subset ${quote(name)} is invalid: must be 63 characters or fewer, begin or end with lower case alphanumeric characters, and contain lower case alphanumeric characters or '-' in between`,
      );
    }
    if (subset.Filter === '') continue;
    try {
      parseExpression(subset.Filter);
    } catch (error) {
      if (!(error instanceof FilterError)) throw error;
      throw rejectedAt(['Subsets', name, 'Filter'], `Filter for subset ${quote(name)} is not a valid expression: ${error.message}`);
    }
  }
  if (entry.DefaultSubset !== '' && !hasSubset(entry, entry.DefaultSubset))
    throw invalidField(['DefaultSubset'], `${quote(entry.DefaultSubset)} is not a valid subset`);
}

function hasSubset(entry: ServiceResolver, subset: string): boolean {
  return Object.hasOwn(entry.Subsets, subset);
}

function validateRedirect(entry: ServiceResolver, redirect: Redirect): void {
  for (const field of ['Partition', 'Namespace', 'SamenessGroup'] as const) {
    if (redirect[field] !== '') throw invalidField(['Redirect'], `Setting ${field} requires Consul Enterprise`, ': ');
  }
  if (Object.keys(entry.Failover).length > 0) throw invalidField(['Redirect'], 'and Failover cannot both be set');
  if (redirect.Peer !== '' && redirect.ServiceSubset !== '')
    throw invalidField(['Redirect', 'Peer'], 'cannot be set with Redirect.ServiceSubset');
  if (redirect.Peer !== '' && redirect.Datacenter !== '')
    throw invalidField(['Redirect', 'Peer'], 'cannot be set with Redirect.Datacenter');
  if (redirect.Service === '') {
    if (redirect.ServiceSubset !== '') throw invalidField(['Redirect', 'ServiceSubset'], 'defined without Redirect.Service');
    if (redirect.Peer !== '') throw invalidField(['Redirect', 'Peer'], 'defined without Redirect.Service');
  } else if (isSameName(redirect.Service, entry.Name) && redirect.ServiceSubset !== '' && !hasSubset(entry, redirect.ServiceSubset)) {
    throw invalidField(['Redirect', 'ServiceSubset'], `${quote(redirect.ServiceSubset)} is not a valid subset of ${quote(entry.Name)}`);
  }
}

function validateFailover(entry: ServiceResolver, subset: string, failover: Failover): void {
  const prefix = `Bad Failover[${quote(subset)}]`;
  for (const field of ['Namespace', 'SamenessGroup'] as const) {
    if (failover[field] !== '') throw rejected(`${prefix}: Setting ${field} requires Consul Enterprise`);
  }
  if (subset !== '*' && !hasSubset(entry, subset)) throw rejected(`${prefix}: not a valid subset subset`);
  const isEmpty =
    failover.Service === '' && failover.ServiceSubset === '' && failover.Datacenters.length === 0 && failover.Targets.length === 0;
  if (isEmpty) throw rejected(`${prefix}: one of Service, ServiceSubset, Namespace, Targets, SamenessGroup, or Datacenters is required`);
  if (failover.Policy !== undefined && failover.Policy.Mode !== '')
    throw rejected(`${prefix}: Setting failover policies requires Consul Enterprise`);
  const isOwn = failover.Service === '' || isSameName(failover.Service, entry.Name);
  if (failover.ServiceSubset !== '' && isOwn && !hasSubset(entry, failover.ServiceSubset)) {
    throw rejected(`${prefix}: ServiceSubset ${quote(failover.ServiceSubset)} is not a valid subset of ${quote(failover.Service)}`);
  }
  if (failover.Targets.length > 0) {
    if (failover.Datacenters.length > 0) throw rejected(`${prefix}: Targets cannot be set with Datacenters`);
    if (failover.ServiceSubset !== '') throw rejected(`${prefix}: Targets cannot be set with ServiceSubset`);
    if (failover.Service !== '') throw rejected(`${prefix}: Targets cannot be set with Service`);
  }
  validateEach('Targets', failover.Targets, (item, index) => validateFailoverTarget(entry, item, `${prefix}.Targets[${index}]`));
  if (failover.Datacenters.includes('')) throw rejected(`${prefix}.Datacenters: found empty datacenter`);
}

function validateFailoverTarget(entry: ServiceResolver, item: Failover['Targets'][number], prefix: string): void {
  for (const field of ['Partition', 'Namespace'] as const) {
    if (item[field] !== '') throw rejected(`${prefix}: Setting ${field} requires Consul Enterprise`);
  }
  if (item.Peer !== '' && item.ServiceSubset !== '') throw rejected(`${prefix}: Peer cannot be set with ServiceSubset`);
  if (item.Peer !== '' && item.Datacenter !== '') throw rejected(`${prefix}: Peer cannot be set with Datacenter`);
  const isOwn = item.Service === '' || isSameName(item.Service, entry.Name);
  if (item.ServiceSubset !== '' && isOwn && !hasSubset(entry, item.ServiceSubset)) {
    throw rejected(`${prefix}: ServiceSubset ${quote(item.ServiceSubset)} is not a valid subset of ${quote(entry.Name)}`);
  }
}
