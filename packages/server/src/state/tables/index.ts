import type { Table } from '../types.ts';
import {
  aclAuthMethodsTable,
  aclBindingRulesTable,
  aclLearningModesTable,
  aclObservationsTable,
  aclPoliciesTable,
  aclRolesTable,
  aclTokensTable,
} from './acl.ts';
import {
  checkGroupsTable,
  checksTable,
  coordinatesTable,
  freeVirtualIpsTable,
  nodesTable,
  servicesTable,
  virtualIpsTable,
} from './catalog.ts';
import { configEntriesTable } from './config-entries.ts';
import { caConfigTable, caCountersTable, caProviderTable, caRootsTable } from './connect-ca.ts';
import { importedCheckGroupsTable, importedChecksTable, importedNodesTable, importedServicesTable } from './imported.ts';
import { kvTable, lockDelaysTable, sessionsTable } from './kv.ts';
import { importedOffersTable, importedUsageTable, peeringSecretsTable, peeringsTable, trustBundlesTable } from './peerings.ts';
import { preparedQueriesTable } from './prepared-queries.ts';
import { autopilotTable, restoreChunksTable, systemMetadataTable } from './system.ts';

/** Every table of the state: what a snapshot can hold. */
export const ALL_TABLES: readonly Table<never>[] = [
  aclAuthMethodsTable,
  aclBindingRulesTable,
  aclLearningModesTable,
  aclObservationsTable,
  aclPoliciesTable,
  aclRolesTable,
  aclTokensTable,
  autopilotTable,
  caConfigTable,
  caCountersTable,
  caProviderTable,
  caRootsTable,
  checkGroupsTable,
  checksTable,
  configEntriesTable,
  coordinatesTable,
  freeVirtualIpsTable,
  importedCheckGroupsTable,
  importedChecksTable,
  importedNodesTable,
  importedOffersTable,
  importedServicesTable,
  importedUsageTable,
  kvTable,
  lockDelaysTable,
  nodesTable,
  peeringSecretsTable,
  peeringsTable,
  preparedQueriesTable,
  restoreChunksTable,
  servicesTable,
  sessionsTable,
  systemMetadataTable,
  trustBundlesTable,
  virtualIpsTable,
];
