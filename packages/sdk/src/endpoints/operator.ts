import type {
  AutopilotConfiguration as StoredConfiguration,
  AutopilotServer as ServerState,
  AutopilotState as GroupState,
  KeyringReport,
  RaftConfiguration,
  Secret,
} from '@lictor/protocol/internal';
import { apiPath } from '../http.ts';
import type { QueryOptions, WriteOptions } from '../query.ts';
import { EndpointGroup, type InJson } from './endpoint-group.ts';

export type { RaftConfiguration } from '@lictor/protocol/internal';

export type RaftServer = RaftConfiguration['Servers'][number];

export interface ServerHealth {
  readonly ID: string;
  readonly Name: string;
  readonly Address: string;
  readonly SerfStatus: string;
  readonly Version: string;
  readonly Leader: boolean;
  /** The time since the server's last contact with the leader, as a Go duration. */
  readonly LastContact: string;
  readonly LastTerm: number;
  readonly LastIndex: number;
  readonly Healthy: boolean;
  readonly Voter: boolean;
  /** The time at which `Healthy` has last changed, in the format of RFC 3339. */
  readonly StableSince: string;
}

export interface AutopilotHealth {
  readonly Healthy: boolean;
  readonly FailureTolerance: number;
  readonly Servers: readonly ServerHealth[];
}

/** The settings of autopilot. Durations are in Go's format, such as `10s`. */
export type AutopilotConfiguration = InJson<
  StoredConfiguration,
  { readonly LastContactThreshold: string; readonly ServerStabilizationTime: string }
>;

export type AutopilotServer = InJson<
  ServerState,
  {
    readonly NodeStatus: string;
    /** The time since the server's last contact with the leader, as a Go duration. */
    readonly LastContact: string;
    /** The time at which `Healthy` has last changed, in the format of RFC 3339. */
    readonly StableSince: string;
    /** A feature of Consul Enterprise, as is `UpgradeVersion`. */
    readonly RedundancyZone?: string;
    readonly UpgradeVersion?: string;
    readonly ReadReplica: boolean;
    /** `leader`, `voter`, `non-voter`, `staging` or `none`. */
    readonly Status: string;
    readonly NodeType: string;
  }
>;

export type AutopilotState = InJson<
  GroupState<AutopilotServer>,
  {
    /** The IDs of the voters; null when there are none. */
    readonly Voters: readonly string[] | null;
  }
>;

/** The gossip keys of one pool. */
export type KeyringPool = InJson<
  Omit<KeyringReport, 'Error'>,
  {
    readonly Segment: string;
    readonly Messages?: KeyringReport['Messages'];
    readonly Keys: KeyringReport['Keys'] | null;
    readonly PrimaryKeys: KeyringReport['PrimaryKeys'] | null;
  }
>;

export interface KeyringOptions extends WriteOptions {
  /** The number of other members, 0 to 5, that relay each answer as well, which helps on networks that lose packets. Default: 0. */
  readonly relayFactor?: number;
}

/** /v1/operator */
export class OperatorApi extends EndpointGroup {
  async raftConfiguration(options: QueryOptions = {}): Promise<RaftConfiguration> {
    return (await this.http.query<RaftConfiguration>(apiPath('operator', 'raft', 'configuration'), options)).value;
  }

  async removeRaftPeer(peer: { readonly id: string } | { readonly address: string }, options: WriteOptions = {}): Promise<void> {
    await this.http.text('DELETE', apiPath('operator', 'raft', 'peer'), { ...options, parameters: { ...peer } });
  }

  async transferLeader(id = '', options: WriteOptions = {}): Promise<boolean> {
    const path = apiPath('operator', 'raft', 'transfer-leader');
    return (
      await this.http.write<{ readonly Success: boolean }>('POST', path, undefined, { ...options, parameters: { id: id || undefined } })
    ).Success;
  }

  /** Returns the keys of all pools, or with `localOnly` of this datacenter's LAN pool. @throws ApiError when a member did not answer */
  async keyring({
    relayFactor,
    localOnly,
    ...options
  }: KeyringOptions & { readonly localOnly?: boolean } = {}): Promise<readonly KeyringPool[]> {
    const parameters = { 'relay-factor': relayFactor || undefined, 'local-only': localOnly || undefined };
    return (await this.http.list<KeyringPool>(KEYRING, { ...options, parameters })).value;
  }

  /** Installs a key, in base64, on all members. They encrypt with their present key until `useKey`. */
  installKey(key: Secret, options: KeyringOptions = {}): Promise<void> {
    return this.#changeKeys('POST', key, options);
  }

  /** Makes all members encrypt with an installed key. */
  useKey(key: Secret, options: KeyringOptions = {}): Promise<void> {
    return this.#changeKeys('PUT', key, options);
  }

  /** Removes a key from all members. It must not be the one that they encrypt with. */
  removeKey(key: Secret, options: KeyringOptions = {}): Promise<void> {
    return this.#changeKeys('DELETE', key, options);
  }

  #changeKeys(method: 'POST' | 'PUT' | 'DELETE', key: Secret, { relayFactor, ...options }: KeyringOptions): Promise<void> {
    return this.http.write(
      method,
      KEYRING,
      { Key: key.reveal() },
      { ...options, parameters: { 'relay-factor': relayFactor || undefined } },
    );
  }

  /** Returns the cluster's health. An unhealthy cluster answers 429 with the same body, which is no error here. */
  async autopilotHealth(options: QueryOptions = {}): Promise<AutopilotHealth> {
    const response = await this.http.stream('GET', apiPath('operator', 'autopilot', 'health'), options);
    const body = response.status === 429 ? response.body : await this.http.expectOk(response);
    return JSON.parse((await body.toArray()).join('')) as AutopilotHealth;
  }

  async autopilotState(options: QueryOptions = {}): Promise<AutopilotState> {
    return (await this.http.query<AutopilotState>(apiPath('operator', 'autopilot', 'state'), options)).value;
  }

  async autopilotConfiguration(options: QueryOptions = {}): Promise<AutopilotConfiguration> {
    return (await this.http.query<AutopilotConfiguration>(AUTOPILOT_CONFIGURATION, options)).value;
  }

  /**
   * Replaces the configuration; fields that are left out get their default. With `cas`, the ModifyIndex of the configuration that was read,
   * returns false and changes nothing when another client has changed it since.
   */
  setAutopilotConfiguration(
    configuration: Partial<AutopilotConfiguration>,
    options: WriteOptions & { readonly cas?: number } = {},
  ): Promise<boolean> {
    return this.http.write('PUT', AUTOPILOT_CONFIGURATION, configuration, { ...options, parameters: { cas: options.cas } });
  }
}

const KEYRING = apiPath('operator', 'keyring');
const AUTOPILOT_CONFIGURATION = apiPath('operator', 'autopilot', 'configuration');
