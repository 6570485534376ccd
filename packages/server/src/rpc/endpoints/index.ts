import type { Clock } from '@lictor/base';
import type { IngressPlace } from '@lictor/mesh/internal';
import type { ServerRpc } from '@lictor/protocol/internal';
import type { SnapshotFiles } from '@lictor/raft/internal';
import type { ServerAclConfig } from '../../acl/config.ts';
import type { AclLeader } from '../../acl/leader.ts';
import type { VerifierOf } from '../../auth-methods/verifiers.ts';
import type { ConfigReplication } from '../../replication/config-entries/replicator.ts';
import type { EntryWriteOrder } from '../entry-write-order.ts';
import { SlicedReads } from '../sliced-reads.ts';
import type { EndpointTable } from '../types.ts';
import { createAclAccessReads, createAclAccessWrites, resolveToken } from './acl/access.ts';
import { createAuthMethodReads, createAuthMethodWrites } from './acl/auth-method.ts';
import { createBindingRuleReads, createBindingRuleWrites } from './acl/binding-rule.ts';
import { createAclBootstrapWrites } from './acl/bootstrap.ts';
import { createLoginWrites } from './acl/login.ts';
import { aclPolicyReads, createAclPolicyWrites } from './acl/policy.ts';
import { aclReplicationReads, createAclImportWrites, createAclReplicationAsyncReads } from './acl/replication.ts';
import { aclRoleReads, createAclRoleWrites } from './acl/role.ts';
import { createAclTokenReads, createAclTokenWrites } from './acl/token.ts';
import { type AutoConfigServices, createAutoConfigReads, createAutoConfigWrites } from './auto-config/index.ts';
import { createAutoEncryptWrites } from './auto-encrypt.ts';
import { catalogReads, catalogWrites } from './catalog.ts';
import { configReplicationReads, createConfigReplicationAsyncReads, withWritesInPrimary } from './config-entry-replication.ts';
import {
  configEntryReads,
  createConfigEntryBatchWrites,
  createConfigEntryWrites,
  createDiscoveryChainReads,
  createEdgeGatewayReads,
} from './config-entry.ts';
import { createConnectCaReads, createConnectCaWrites } from './connect-ca.ts';
import { coordinateReads, type CoordinateSink, createCoordinateWrites } from './coordinate.ts';
import { createDoctorAsyncReads, createDoctorReads, type ScheduleOperations } from './doctor.ts';
import { createEventAsyncReads, type FireEvent } from './event.ts';
import { healthReads } from './health.ts';
import { createIntentionReads, intentionWrites } from './intention.ts';
import { createInternalReads } from './internal.ts';
import { createKvReads, kvWrites } from './kv.ts';
import { createOperatorKeyringAsyncReads, type GossipKeyrings } from './operator-keyring.ts';
import {
  type AutopilotOperations,
  createOperatorAutopilotAsyncReads,
  createOperatorRaftAsyncReads,
  createOperatorRaftWrites,
  operatorAutopilotWrites,
  operatorReads,
} from './operator.ts';
import { peeringMeshReads } from './peering-mesh.ts';
import { createPeeringAsyncReads, createPeeringReads, createPeeringWrites, type PeeringOperations } from './peering.ts';
import { createPreparedQueryAsyncReads, type PreparedQueryServices } from './prepared-query-execute.ts';
import { preparedQueryReads, preparedQueryWrites } from './prepared-query.ts';
import { createSessionWrites, sessionReads, type SessionTimers } from './session.ts';
import { createSnapshotAsyncReads, createSnapshotWrites, type SnapshotServices } from './snapshot.ts';
import { createDatacentersAsyncReads, createStatusAsyncReads } from './status.ts';
import { createTapAsyncReads, createTrafficAsyncReads, type TapOperations, type TrafficOperations } from './traffic.ts';
import { txnReads, txnWrites } from './txn.ts';

/** The parts of a running server that endpoints use besides the state and the log. */
export interface EndpointServices extends AutoConfigServices, SnapshotServices, PreparedQueryServices {
  /** Undefined while ACLs are disabled. */
  readonly aclConfig: ServerAclConfig | undefined;
  readonly verifierOf: VerifierOf;
  readonly acl: AclLeader | undefined;
  /** Undefined unless this datacenter copies the config entries of the primary. */
  readonly configReplication: ConfigReplication | undefined;
  /** Orders the writes of config entries, together with those of the leader's bootstrap. */
  readonly entryOrder: EntryWriteOrder;
  /** Carries writes to the primary datacenter. */
  readonly server: ServerRpc;
  readonly clock: Clock;
  readonly nodeName: string;
  /** Undefined when everything is in memory. */
  readonly dataDir: SnapshotFiles | undefined;
  readonly keyrings: GossipKeyrings;
  /** Undefined without a gossip pool. */
  readonly fireEvent: FireEvent | undefined;
  readonly sessionTimers: SessionTimers;
  readonly sessionTtlMinMs: number;
  readonly ingressPlace: IngressPlace;
  readonly coordinates: CoordinateSink;
  readonly defaultIntentionPolicy: 'allow' | 'deny';
  readonly autopilot: AutopilotOperations;
  readonly peering: PeeringOperations | null;
  readonly traffic: TrafficOperations;
  readonly taps: TapOperations;
  /** Undefined when this server has no schedule of snapshots. */
  readonly snapshots: ScheduleOperations | undefined;
}

/** Collects the endpoints of all groups. */
export function createEndpoints(services: EndpointServices): EndpointTable {
  const { acl, aclConfig, autopilot, consensus, entryOrder } = services;
  const sliced = new SlicedReads(services.store, services.clock);
  const localConfigWrites = { ...createConfigEntryWrites(entryOrder), ...createConfigEntryBatchWrites(services.store, entryOrder) };
  return {
    reads: {
      'ACL.ResolveToken': resolveToken,
      ...(aclConfig && createAclAccessReads(aclConfig)),
      ...(aclConfig && createAuthMethodReads(aclConfig)),
      ...(aclConfig && createBindingRuleReads(aclConfig)),
      ...(aclConfig && createAclTokenReads(aclConfig, services.nodeName, services.clock)),
      ...aclPolicyReads,
      ...aclReplicationReads,
      ...aclRoleReads,
      ...createAutoConfigReads(services),
      ...catalogReads,
      ...healthReads,
      ...coordinateReads,
      ...configEntryReads,
      ...configReplicationReads,
      ...createConnectCaReads(services.connectCa),
      ...createDiscoveryChainReads(services.connectCa !== null),
      ...createDoctorReads(sliced, services.defaultIntentionPolicy),
      ...createEdgeGatewayReads(services.ingressPlace),
      ...createIntentionReads(services.defaultIntentionPolicy),
      ...createInternalReads(sliced, services.ingressPlace, services.defaultIntentionPolicy),
      ...createKvReads(aclConfig?.hasKeyListPolicy ?? false),
      ...operatorReads,
      ...createPeeringReads(services.peering),
      ...peeringMeshReads,
      ...preparedQueryReads,
      ...sessionReads,
      ...txnReads,
    },
    asyncReads: {
      ...(acl && createAclReplicationAsyncReads(acl)),
      ...createConfigReplicationAsyncReads(services.configReplication),
      ...createDatacentersAsyncReads(services.datacenters),
      ...createDoctorAsyncReads(services.snapshots),
      ...createEventAsyncReads(services.fireEvent),
      ...createOperatorAutopilotAsyncReads(autopilot),
      ...createOperatorKeyringAsyncReads(services.keyrings),
      ...createOperatorRaftAsyncReads(consensus, autopilot),
      ...createPeeringAsyncReads(services.peering),
      ...createPreparedQueryAsyncReads(services),
      ...createSnapshotAsyncReads(services),
      ...createStatusAsyncReads(consensus),
      ...createTrafficAsyncReads(services.traffic, services.taps),
      ...createTapAsyncReads(services.taps),
    },
    writes: {
      ...(aclConfig && createAclAccessWrites(aclConfig)),
      ...(aclConfig && createAuthMethodWrites(aclConfig, services.verifierOf)),
      ...(aclConfig && createBindingRuleWrites(aclConfig, services.verifierOf)),
      ...(aclConfig && acl && createLoginWrites(aclConfig, acl, services.verifierOf)),
      ...(acl && createAclBootstrapWrites(acl, services.dataDir)),
      ...(aclConfig && acl && createAclImportWrites(aclConfig, acl, services.verifierOf)),
      ...(acl && createAclPolicyWrites(acl)),
      ...(acl && createAclRoleWrites(acl)),
      ...(acl && createAclTokenWrites(acl)),
      ...catalogWrites,
      ...createCoordinateWrites(services.coordinates),
      ...withWritesInPrimary(localConfigWrites, services.configReplication, services.server),
      ...createConnectCaWrites(services.connectCa),
      ...createAutoConfigWrites(services),
      ...createAutoEncryptWrites(services.connectCa, services.autoEncrypt),
      ...intentionWrites,
      ...kvWrites,
      ...operatorAutopilotWrites,
      ...createOperatorRaftWrites(consensus, autopilot),
      ...createPeeringWrites(services.peering),
      ...preparedQueryWrites,
      ...createSessionWrites(services.sessionTimers, services.sessionTtlMinMs),
      ...createSnapshotWrites(services),
      ...txnWrites,
    },
  };
}
