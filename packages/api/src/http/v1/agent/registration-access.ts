import {
  assignCheckIds,
  type Authorizer,
  LIVENESS_CHECK_ID,
  NODE_MAINTENANCE_ID,
  type NormalisedService,
  requireAccess,
  serviceMaintenanceId,
} from '@lictor/mesh/internal';
import { foldName } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';

type Registrations = Pick<ApiDeps, 'services' | 'checks' | 'config'>;

const NODE_CHECK_IDS = [LIVENESS_CHECK_ID, NODE_MAINTENANCE_ID].map(foldName);
const MAINTENANCE_PREFIX = serviceMaintenanceId('');

/** A registration needs write permission for its service, for a proxy's destination, and for everything that it replaces. */
export function requireServiceRegistration(authorizer: Authorizer, { service, checks }: NormalisedService, local: Registrations): void {
  requireAccess(authorizer, 'service', service.Service, 'write');
  for (const replaced of withIds(local.services.list(), [service.ID])) requireAccess(authorizer, 'service', replaced.Service, 'write');
  // A server's own instance is only in the catalog, where this registration would replace it with the agent's token.
  if (local.config().server && foldName(service.ID) === 'consul') requireAccess(authorizer, 'service', 'consul', 'write');
  if (service.Kind === 'connect-proxy') requireAccess(authorizer, 'service', service.Proxy.DestinationServiceName, 'write');
  const checkIds = assignCheckIds(service, checks).map(({ CheckID }) => CheckID);
  requireCheckIds(authorizer, checkIds, local);
}

/** A check belongs to its service, or to the node when `serviceName` is empty. */
export function requireCheckWrite(authorizer: Authorizer, serviceName: string, local: Registrations): void {
  if (serviceName === '') requireAccess(authorizer, 'node', local.config().nodeName, 'write');
  else requireAccess(authorizer, 'service', serviceName, 'write');
}

/** Requires write permission for the checks that have these IDs now, and for the owners of IDs that gossip and maintenance mode reserve. */
export function requireCheckIds(authorizer: Authorizer, checkIds: readonly string[], local: Registrations): void {
  for (const replaced of withIds(local.checks.list(), checkIds)) requireCheckWrite(authorizer, replaced.ServiceName, local);
  const ids = checkIds.map(foldName);
  if (ids.some((id) => NODE_CHECK_IDS.includes(id))) requireCheckWrite(authorizer, '', local);
  const serviceIds = ids.filter((id) => id.startsWith(MAINTENANCE_PREFIX)).map((id) => id.slice(MAINTENANCE_PREFIX.length));
  for (const owner of withIds(local.services.list(), serviceIds)) requireCheckWrite(authorizer, owner.Service, local);
}

/**
 * Finds rows by ID and ignores case, as the catalog does. Deregistering `WEB` would remove the catalog's row of `web` with the agent's
 * token.
 */
function* withIds<Row>(rows: ReadonlyMap<string, Row>, ids: readonly string[]): Generator<Row> {
  if (ids.length === 0) return;
  const wanted = new Set(ids.map(foldName));
  for (const [id, row] of rows) if (wanted.has(foldName(id))) yield row;
}
