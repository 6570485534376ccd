import {
  type ExportedService,
  type ImportedService,
  type Peering,
  type PeeringActivity,
  type PeeringEstablishRequest,
  peeringEstablishRequest,
  type PeeringRoutes,
  type PeeringTokenRequest,
  peeringTokenRequest,
  type PeerTrustBundle,
} from '../../api/index.ts';
import { guard, object, string } from '../../schema/index.ts';
import { accessTo, checked, required } from '../acl-rule.ts';
import { byName, type MethodTable, nothing, READ, WRITE } from '../method-rules.ts';
import type { Read, Write } from '../reply.ts';

/** The RPC methods of cluster peering. */
export interface PeeringContract {
  'Peering.GenerateToken': Write<PeeringTokenRequest, string>;
  'Peering.Establish': Write<PeeringEstablishRequest, void>;
  'Peering.Delete': Write<{ readonly name: string }, void>;
  /** The times of the stream are null here and in the list, because they are not replicated. */
  'Peering.Read': Read<{ readonly name: string }, Peering | null>;
  'Peering.List': Read<object, readonly Peering[]>;
  /** Returns the activity of all streams, by the id of their peering. */
  'Peering.Activity': Read<object, Readonly<Record<string, PeeringActivity>>>;
  /** The `exported-services` entry with its wildcard expanded. */
  'Peering.ExportedServices': Read<object, readonly ExportedService[]>;
  /** Null when the peer does not export the service to this cluster, or the service is outside its mesh. */
  'Peering.ImportedService': Read<{ readonly peer: string; readonly service: string }, ImportedService | null>;
  /** The peers whose callers can reach the service: it is exported to them, or an exported service leads to it. */
  'Peering.TrustBundles': Read<{ readonly service: string }, readonly PeerTrustBundle[]>;
  'Peering.Routes': Read<object, PeeringRoutes>;
}

const peeringRead = required(() => accessTo('peering', 'read'));
const peeringWrite = required(() => accessTo('peering', 'write'));
const meshRead = required(() => accessTo('mesh', 'read'));

export const PEERING_METHODS: MethodTable<PeeringContract> = {
  'Peering.GenerateToken': { ...WRITE, isRequest: guard(peeringTokenRequest), acl: peeringWrite },
  'Peering.Establish': { ...WRITE, isRequest: guard(peeringEstablishRequest), acl: peeringWrite },
  'Peering.Delete': { ...WRITE, isRequest: byName, acl: peeringWrite },
  'Peering.Read': { ...READ, isRequest: byName, acl: peeringRead },
  'Peering.List': { ...READ, isRequest: nothing, acl: peeringRead },
  'Peering.Activity': { ...READ, isRequest: nothing, acl: peeringRead },
  'Peering.ExportedServices': { ...READ, isRequest: nothing, acl: meshRead },
  'Peering.ImportedService': {
    ...READ,
    isRequest: guard(object({ peer: string(), service: string() })),
    acl: checked('service:write for any service, or service:read for all'),
  },
  'Peering.TrustBundles': {
    ...READ,
    isRequest: guard(object({ service: string() })),
    acl: required(({ service }) => accessTo('service', 'write', service)),
  },
  'Peering.Routes': { ...READ, isRequest: nothing, acl: meshRead },
};
