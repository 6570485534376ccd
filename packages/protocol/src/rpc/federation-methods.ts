import { guard, integer, list, object, string } from '../schema/index.ts';
import { accessTo, checked, filtered, required } from './acl-rule.ts';
import type { FederationContract } from './federation-contract.ts';
import { LOOKUP, type MethodTable, nothing, READ } from './method-rules.ts';

const operatorRead = required(() => accessTo('operator', 'read'));
const readsAllEntries = checked('mesh:read, and service:read for all services');

export const FEDERATION_METHODS: Pick<MethodTable, keyof FederationContract> = {
  'ConfigEntry.ReplicationStatus': { ...READ, runsOn: 'leader', isRequest: nothing, acl: operatorRead },
  'ConfigEntry.ReplicaList': { ...READ, isRequest: guard(object({ knownIndex: integer() })), acl: readsAllEntries },
  'ConfigEntry.ReplicaRead': {
    ...LOOKUP,
    isRequest: guard(object({ ids: list(object({ kind: string(), name: string() })) })),
    acl: readsAllEntries,
  },
  'FederationState.Get': { ...READ, isRequest: nothing, acl: operatorRead },
  'FederationState.MeshGateways': { ...READ, isRequest: nothing, acl: filtered('node:read', 'service:read') },
};
