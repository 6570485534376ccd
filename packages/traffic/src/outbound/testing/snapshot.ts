import { compileChain, parseConfigEntry } from '@lictor/mesh/internal';
import type { MeshEndpoint, UpstreamSnapshot } from '@lictor/protocol/internal';

type Fields = Readonly<Record<string, unknown>>;

/** The upstream `api`. Its config entries are given without kind and name. */
export interface UpstreamPlan {
  readonly protocol?: string;
  readonly routes?: readonly Fields[];
  readonly splits?: readonly Fields[];
  readonly resolver?: Fields;
  readonly proxyDefaults?: Fields;
  readonly meta?: Fields;
  readonly config?: Fields;
  readonly mirror?: string;
  /** The endpoints of each service, given as ports or as fields. */
  readonly endpoints?: Readonly<Record<string, readonly (number | Partial<MeshEndpoint>)[]>>;
}

export function snapshotOf(plan: UpstreamPlan): UpstreamSnapshot {
  const { protocol = 'http', endpoints = { api: [1], other: [9] } } = plan;
  const entries = [
    { Kind: 'proxy-defaults', Name: 'global', Config: { protocol }, ...plan.proxyDefaults },
    { Kind: 'service-defaults', Protocol: protocol, Meta: plan.meta ?? {} },
    plan.routes && { Kind: 'service-router', Routes: plan.routes },
    plan.splits && { Kind: 'service-splitter', Splits: plan.splits },
    plan.resolver && { Kind: 'service-resolver', ...plan.resolver },
  ].flatMap((entry) => (entry === undefined ? [] : parseConfigEntry({ Name: 'api', ...entry })));
  const Chain = compileChain({
    service: 'api',
    datacenter: 'dc1',
    trustDomain: 'test.consul',
    lookUp: (kind, name) => entries.find(({ Kind, Name }) => Kind === kind && Name === name),
  });
  const endpointsOf = (Service: string): MeshEndpoint[] =>
    (endpoints[Service] ?? [])
      .map((given) => (typeof given === 'number' ? { Port: given } : given))
      .map((fields) => ({ ID: `node/${fields.Port}`, Host: '127.0.0.1', Port: 0, Service, Datacenter: 'dc1', Weight: 1, ...fields }));
  const Endpoints = Object.fromEntries(Object.values(Chain.Targets).map(({ ID, Service }) => [ID, endpointsOf(Service)]));
  return { Chain, Endpoints, Config: plan.config ?? {}, Mirror: plan.mirror ?? '', Error: '' };
}
