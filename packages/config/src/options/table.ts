import { aclOptions } from './acl.ts';
import { addressOptions } from './addresses.ts';
import { agentOptions } from './agent.ts';
import { caProviderOptions } from './ca-providers.ts';
import { autoConfigOptions } from './auto-config.ts';
import { clusterOptions } from './cluster.ts';
import { listenerOptions } from './listeners.ts';
import { nodeProxyOptions } from './node-proxy.ts';
import { replicationOptions } from './replication.ts';
import { serviceOptions } from './services.ts';
import { snapshotOptions } from './snapshots.ts';
import { syslogOptions } from './syslog.ts';
import { tlsOptions } from './tls.ts';
import type { Option, OptionType } from './types.ts';

/** The options of 0.1.0. That release exported them as a tuple, whose length and order are part of its type, so new options go below. */
export const RELEASED_OPTIONS = [
  ...agentOptions,
  ...addressOptions,
  ...serviceOptions,
  ...aclOptions,
  ...listenerOptions,
  ...clusterOptions,
  ...tlsOptions,
] as const;

/** Every option of the agent. Flags, the file schema, defaults and the reference page derive from this list. */
export const ALL_OPTIONS = [
  ...RELEASED_OPTIONS,
  ...nodeProxyOptions,
  ...replicationOptions,
  ...snapshotOptions,
  ...caProviderOptions,
  ...autoConfigOptions,
  ...syslogOptions,
] as const;
export type KnownOption = (typeof ALL_OPTIONS)[number];

/** The keys whose values have type `T`. */
export type KeyOf<T extends OptionType> = Extract<KnownOption, { readonly type: T }>['key'];

export const OPTIONS_BY_KEY: ReadonlyMap<string, Option> = new Map(ALL_OPTIONS.map((entry) => [entry.key, entry]));
export const OPTIONS_BY_FLAG: ReadonlyMap<string, Option> = new Map(
  ALL_OPTIONS.flatMap((entry): [string, Option][] => (entry.flag === undefined ? [] : [[entry.flag, entry]])),
);
