import type {
  ExportedService,
  ImportedService,
  Peering,
  PeeringActivity,
  PeeringEstablishRequest,
  PeeringRoutes,
  PeeringTokenRequest,
  PeerTrustBundle,
} from '../api/index.ts';
import type { Read, Write } from './reply.ts';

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
