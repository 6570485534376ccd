import { findOwnField, usesAudit } from '@lictor/mesh/internal';
import { type ConfigEntry, rejected } from '@lictor/protocol/internal';
import { hasFeature } from '../fsm/features.ts';
import type { StateReader } from '../state/types.ts';
import { requireAuditFeature } from './audit-mode.ts';

/** @throws LictorError `rejected` for a config entry that not all servers would understand */
export function requireFeaturesOf(entry: ConfigEntry, reader: StateReader): void {
  if (usesAudit(entry)) requireAuditFeature(reader);
  const field = hasFeature(reader, 'gateway-fields') ? undefined : findOwnField(entry);
  if (field !== undefined) throw rejected(`${field} can be used once all servers run a version that has it`);
}
