import type { CheckDefinition, HealthCheck, NodeService, schema, ServiceDefinition } from '@lictor/protocol/internal';
import type { InJson } from './endpoint-group.ts';

/** The fields of an instance that are never omitted. */
type AlwaysPresent = 'ID' | 'Service' | 'Port' | 'Address' | 'Weights' | 'EnableTagOverride';

/** A service as the agent's endpoints return it. */
export type AgentService = InJson<
  Pick<NodeService, AlwaysPresent> & Partial<Omit<NodeService, AlwaysPresent>>,
  {
    readonly Tags: readonly string[] | null;
    readonly Meta: NodeService['Meta'];
    readonly TaggedAddresses?: NonNullable<NodeService['TaggedAddresses']>;
    readonly Connect?: Partial<NodeService['Connect']>;
    /** The hash that `watchHash` blocks on. Only GET /v1/agent/service/:id returns it. */
    readonly ContentHash?: string;
    readonly Datacenter?: string;
  }
>;

/** A check as the API returns it. Durations in its definition are in Go's format, such as `10s`. */
export type ApiHealthCheck = InJson<HealthCheck, { readonly Definition: Readonly<Record<string, unknown>> }>;

type CheckDuration = 'Interval' | 'Timeout' | 'TTL' | 'DeregisterCriticalServiceAfter';

/** A check to register. Durations are in Go's format, such as `10s`. */
export type CheckRegistration = schema.Immutable<Partial<Omit<CheckDefinition, CheckDuration>>> & {
  readonly [Name in CheckDuration]?: string;
} & { readonly Args?: readonly string[] };

/** Body of PUT /v1/agent/service/register. */
export interface ServiceRegistration
  extends schema.Immutable<Partial<Omit<ServiceDefinition, 'Name' | 'Check' | 'Checks' | 'Proxy' | 'Connect'>>> {
  readonly Name: string;
  readonly Check?: CheckRegistration;
  readonly Checks?: readonly CheckRegistration[];
  /** Every field is optional, as in a service definition file. */
  readonly Proxy?: Readonly<Record<string, unknown>>;
  readonly Connect?: { readonly Native?: boolean; readonly SidecarService?: Partial<ServiceRegistration> };
}

/** One member of the gossip pool. */
export interface AgentMember {
  readonly Name: string;
  readonly Addr: string;
  readonly Port: number;
  readonly Tags: Readonly<Record<string, string>>;
  /** Serf's member status: 0 none, 1 alive, 2 leaving, 3 left, 4 failed. */
  readonly Status: number;
  readonly ProtocolMin: number;
  readonly ProtocolMax: number;
  readonly ProtocolCur: number;
  readonly DelegateMin: number;
  readonly DelegateMax: number;
  readonly DelegateCur: number;
}

/** The fields of GET /v1/agent/self that Consul documents. */
export interface AgentSelf {
  readonly Config: { readonly Datacenter: string; readonly NodeName: string; readonly NodeID?: string; readonly Version?: string };
  readonly DebugConfig: Readonly<Record<string, unknown>>;
  readonly Stats: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly Member: AgentMember;
  /** The gRPC ports. It is absent when both are closed. */
  readonly xDS?: { readonly Ports?: { readonly Plaintext: number; readonly TLS: number } };
  readonly Meta: Readonly<Record<string, string>> | null;
}

/** The answer of POST /v1/agent/connect/authorize. */
export interface Authorization {
  readonly Authorized: boolean;
  readonly Reason: string;
}
