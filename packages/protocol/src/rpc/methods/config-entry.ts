import {
  type ChainOverrides,
  chainOverrides,
  type ConfigEntry,
  type ConfigEntryChange,
  type DiscoveryChain,
  EDGE_KINDS,
  type EdgeConfig,
  type EdgeKind,
  type NodeService,
} from '../../api/index.ts';
import { boolean, guard, integer, list, object, oneOf, optional, record, string, unknown } from '../../schema/index.ts';
import { accessTo, checked, named, required } from '../acl-rule.ts';
import { LOOKUP, type MethodTable, READ, WRITE } from '../method-rules.ts';
import type { Read, Write } from '../reply.ts';

/** The effective central configuration of one service. */
export interface ResolvedServiceConfig {
  readonly proxyConfig: Readonly<Record<string, unknown>>;
  /** By upstream name. */
  readonly upstreamConfigs: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly meshGateway: { readonly Mode: string };
  readonly expose: NodeService['Proxy']['Expose'];
  readonly mode: string;
  readonly transparentProxy: NodeService['Proxy']['TransparentProxy'];
  readonly mutualTlsMode: string;
  readonly accessLogs?: NodeService['Proxy']['AccessLogs'];
  readonly envoyExtensions?: NodeService['Proxy']['EnvoyExtensions'];
}

/** The RPC methods of config entries and the discovery chains that they form. */
export interface ConfigEntryContract {
  /** `entry` is the decoded JSON or HCL; the server normalises and validates it. Returns false when a compare-and-set did not apply. */
  'ConfigEntry.Apply': Write<{ readonly entry: Readonly<Record<string, unknown>>; readonly cas?: number }, boolean>;
  /** Writes all entries or none. With `isPlan` it only returns the changes that it would make. */
  'ConfigEntry.ApplyBatch': Write<
    { readonly entries: readonly Readonly<Record<string, unknown>>[]; readonly isPlan: boolean },
    readonly ConfigEntryChange[]
  >;
  'ConfigEntry.Delete': Write<{ readonly kind: string; readonly name: string; readonly cas?: number }, boolean>;
  'ConfigEntry.Get': Read<{ readonly kind: string; readonly name: string }, ConfigEntry | null>;
  'ConfigEntry.List': Read<{ readonly kind: string; readonly filter?: string }, readonly ConfigEntry[]>;
  'ConfigEntry.ResolveServiceConfig': Read<
    { readonly service: string; readonly upstreams: readonly string[]; readonly mode?: string },
    ResolvedServiceConfig
  >;
  'ConfigEntry.ResolveEdgeGateway': Read<{ readonly kind: EdgeKind; readonly name: string }, EdgeConfig>;

  /** `compileDatacenter` is the datacenter of the proxies that use the chain; empty for the datacenter that answers. */
  'DiscoveryChain.Get': Read<
    { readonly service: string; readonly compileDatacenter: string; readonly overrides?: ChainOverrides },
    DiscoveryChain
  >;
}

const configEntryName = { kind: string(), name: string() };

export const CONFIG_ENTRY_METHODS: MethodTable<ConfigEntryContract> = {
  'ConfigEntry.Apply': {
    ...WRITE,
    isRequest: guard(object({ entry: record(unknown()), cas: optional(integer()) })),
    acl: checked('the write permission of the kind, and service:read for the services that the entry leads to'),
  },
  'ConfigEntry.ApplyBatch': {
    ...WRITE,
    isRequest: guard(object({ entries: list(record(unknown())), isPlan: boolean() })),
    acl: checked('for each entry what ConfigEntry.Apply asks for, and the read permission of one that exists'),
  },
  'ConfigEntry.Delete': {
    ...WRITE,
    isRequest: guard(object({ ...configEntryName, cas: optional(integer()) })),
    acl: checked('the write permission of the kind'),
  },
  'ConfigEntry.Get': { ...LOOKUP, isRequest: guard(object(configEntryName)), acl: checked('the read permission of the kind') },
  'ConfigEntry.List': {
    ...READ,
    isRequest: guard(object({ kind: string(), filter: optional(string()) })),
    acl: checked('entries without the read permission of their kind are left out'),
  },
  'ConfigEntry.ResolveServiceConfig': {
    ...READ,
    isRequest: guard(object({ service: string(), upstreams: list(string()), mode: optional(string()) })),
    acl: required(({ service }) => accessTo('service', 'read', service)),
  },
  'ConfigEntry.ResolveEdgeGateway': {
    ...READ,
    isRequest: guard(object({ kind: oneOf(...EDGE_KINDS), name: string() })),
    acl: checked(
      'service:write on the gateway, and mesh:read for an API gateway; the services of an ingress gateway are filtered by service:read',
    ),
  },

  'DiscoveryChain.Get': {
    ...READ,
    // Every chain depends on proxy-defaults, and few change with it.
    reusesEqualValue: true,
    isRequest: guard(object({ service: string(), compileDatacenter: string(), overrides: optional(chainOverrides) })),
    acl: required(({ service }) => accessTo('service', 'read', named(service, 'Must provide service name'))),
  },
};
