import { validateNodeMeta, validateServiceMeta, validateWeights } from '@lictor/mesh/internal';
import { schema } from '@lictor/protocol/internal';
import type { Registration } from '@lictor/sdk';
import type { Resource } from './kinds.ts';
import { findMissing, findTenancyProblems, type Reading, readSpec } from './spec.ts';

const { boolean, duration, integer, list, object, optional, port, record, string } = schema;

const locality = optional(object({ region: string(), zone: string() }));
const tenancy = { namespace: string(), partition: string() };

const service = object({
  id: string(),
  name: string(),
  tags: list(string()),
  meta: record(string()),
  port: port(),
  address: string(),
  socketPath: string(),
  taggedAddresses: record(object({ address: string(), port: port() })),
  weights: optional(object({ passing: integer(), warning: integer() })),
  enableTagOverride: boolean(),
  locality,
  ...tenancy,
});

const definition = object({
  http: string(),
  header: record(list(string())),
  method: string(),
  body: string(),
  tlsServerName: string(),
  tlsSkipVerify: boolean(),
  tcp: string(),
  tcpUseTLS: boolean(),
  udp: string(),
  grpc: string(),
  grpcUseTLS: boolean(),
  osService: string(),
  intervalDuration: duration(),
  timeoutDuration: duration(),
  deregisterCriticalServiceAfterDuration: duration(),
});

const check = object({
  node: string(),
  checkId: string(),
  name: string(),
  status: string(),
  notes: string(),
  output: string(),
  serviceId: string(),
  serviceName: string(),
  type: string(),
  exposedPort: port(),
  definition,
  ...tenancy,
});

export const registrationSpec = object({
  id: string(),
  node: string(),
  address: string(),
  taggedAddresses: record(string()),
  nodeMeta: record(string()),
  datacenter: string(),
  service,
  check: optional(check),
  skipNodeUpdate: boolean(),
  partition: string(),
  locality,
});
export type RegistrationSpec = schema.Infer<typeof registrationSpec>;

export function readRegistration(resource: Resource, datacenter: string): Reading<RegistrationSpec> {
  return readSpec(registrationSpec, resource, (spec) => {
    const { weights } = spec.service;
    const faults = {
      'spec.datacenter': ['', datacenter].includes(spec.datacenter) ? undefined : `must be this datacenter, "${datacenter}", or absent`,
      'spec.nodeMeta': validateNodeMeta(spec.nodeMeta),
      'spec.service.meta': validateServiceMeta('', spec.service.meta),
      'spec.service.weights': weights && validateWeights({ Passing: weights.passing, Warning: weights.warning }),
    };
    const tenants = {
      'spec.partition': spec.partition,
      'spec.service.namespace': spec.service.namespace,
      'spec.service.partition': spec.service.partition,
      'spec.check.namespace': spec.check?.namespace,
      'spec.check.partition': spec.check?.partition,
    };
    return [
      ...findMissing({ 'spec.node': spec.node, 'spec.service.name': spec.service.name }),
      ...(spec.skipNodeUpdate ? [] : findMissing({ 'spec.address': spec.address })),
      ...Object.entries(faults).flatMap(([field, fault]) => (fault === undefined ? [] : [`${field}: ${fault}`])),
      ...Object.entries(tenants).flatMap(([field, value]) => findTenancyProblems(field, value)),
    ];
  });
}

export function serviceIdOf(spec: RegistrationSpec): string {
  return spec.service.id || spec.service.name;
}

/** Returns the request to the catalog, in which the service has `meta` beside its own. */
export function toCatalogRegistration(spec: RegistrationSpec, meta: Readonly<Record<string, string>>): Registration {
  const { name, tags, address, socketPath, taggedAddresses, weights, enableTagOverride } = spec.service;
  const tagged = Object.entries(taggedAddresses).map(([tag, place]) => [tag, { Address: place.address, Port: place.port }] as const);
  return {
    ID: spec.id,
    Node: spec.node,
    Address: spec.address,
    TaggedAddresses: spec.taggedAddresses,
    NodeMeta: spec.nodeMeta,
    SkipNodeUpdate: spec.skipNodeUpdate,
    ...localityOf(spec),
    Service: {
      ID: serviceIdOf(spec),
      Service: name,
      Tags: tags,
      Meta: { ...spec.service.meta, ...meta },
      Port: spec.service.port,
      Address: address,
      SocketPath: socketPath,
      TaggedAddresses: Object.fromEntries(tagged),
      EnableTagOverride: enableTagOverride,
      ...(weights !== undefined && { Weights: { Passing: weights.passing, Warning: weights.warning } }),
      ...localityOf(spec.service),
    },
    ...(spec.check !== undefined && { Check: toCatalogCheck(spec.check) }),
  };
}

function localityOf(place: Pick<RegistrationSpec, 'locality'>): { readonly Locality?: Record<string, string> } {
  return place.locality === undefined ? {} : { Locality: { Region: place.locality.region, Zone: place.locality.zone } };
}

function toCatalogCheck(written: schema.Infer<typeof check>): NonNullable<Registration['Check']> {
  const { intervalDuration, timeoutDuration, deregisterCriticalServiceAfterDuration, ...target } = written.definition;
  return {
    Node: written.node,
    CheckID: written.checkId,
    Name: written.name,
    Status: written.status as NonNullable<NonNullable<Registration['Check']>['Status']>,
    Notes: written.notes,
    Output: written.output,
    ServiceID: written.serviceId,
    ServiceName: written.serviceName,
    Type: written.type,
    ExposedPort: written.exposedPort,
    // The servers ignore the case of keys.
    Definition: {
      ...target,
      Interval: `${intervalDuration}ms`,
      Timeout: `${timeoutDuration}ms`,
      DeregisterCriticalServiceAfter: `${deregisterCriticalServiceAfterDuration}ms`,
    },
  };
}
