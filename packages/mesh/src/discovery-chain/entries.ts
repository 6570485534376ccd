import {
  type ChainLoadBalancer,
  type ChainTarget,
  type ConfigEntry,
  LictorError,
  type ServiceRoute,
  type ServiceSplit,
} from '@lictor/protocol/internal';

/** Finds a config entry, whatever the case of its name. */
export type ConfigEntryLookup = (kind: ConfigEntry['Kind'], name: string) => ConfigEntry | undefined;

/** The fields that a redirect or a failover replaces in a target. */
export type TargetChange = Partial<Pick<ChainTarget, 'Service' | 'ServiceSubset' | 'Datacenter' | 'Peer'>>;

export interface ResolverEntry extends Pick<ChainTarget, 'PrioritizeByLocality'> {
  readonly DefaultSubset?: string;
  readonly Subsets?: Readonly<Record<string, ChainTarget['Subset']>>;
  readonly Redirect?: TargetChange;
  /** The failover policies by subset, or by `*` for all other subsets. */
  readonly Failover?: Readonly<
    Record<string, TargetChange & { readonly Datacenters?: readonly string[]; readonly Targets?: readonly TargetChange[] }>
  >;
  readonly ConnectTimeout?: string;
  readonly RequestTimeout?: string;
  readonly LoadBalancer?: ChainLoadBalancer;
}

/** A route of an entry. In a chain its splits are a node of their own, and both rewrites of the path are one field. */
export type StoredRoute = ServiceRoute & {
  readonly Destination?: { readonly PathRewrite?: string; readonly Splits?: readonly ServiceSplit[] };
};

interface Defaults extends Partial<Pick<ChainTarget, 'MeshGateway' | 'TransparentProxy' | 'PrioritizeByLocality'>> {
  readonly EnvoyExtensions?: readonly unknown[];
}

/** The fields that a chain reads of each kind of entry. Entries are stored as their JSON, in which empty fields are absent. */
interface EntryFields {
  'service-router': { readonly Routes: readonly StoredRoute[] | null };
  'service-splitter': { readonly Splits: readonly ServiceSplit[] };
  'service-resolver': ResolverEntry;
  'service-defaults': Defaults & { readonly Protocol: string; readonly ExternalSNI?: string };
  'proxy-defaults': Defaults & { readonly Config: Readonly<Record<string, unknown>> | null };
}

export function readEntry<Kind extends keyof EntryFields>(
  lookUp: ConfigEntryLookup,
  kind: Kind,
  name: string,
): (ConfigEntry & EntryFields[Kind]) | undefined {
  return lookUp(kind, name) as (ConfigEntry & EntryFields[Kind]) | undefined;
}

/** The protocol as Consul's discovery chain determines it: service-defaults without a protocol mean tcp, even when proxy-defaults set another one. */
export function protocolOf(lookUp: ConfigEntryLookup, service: string): string {
  const own = readEntry(lookUp, 'service-defaults', service);
  const protocol = own === undefined ? readEntry(lookUp, 'proxy-defaults', 'global')?.Config?.['protocol'] : own.Protocol;
  return typeof protocol === 'string' && protocol !== '' ? protocol.toLowerCase() : 'tcp';
}

/** The config entries do not form a chain. Clients match the messages, so they are Consul's. */
export class ChainError extends LictorError {
  constructor(message: string) {
    super('rejected', message);
  }
}
