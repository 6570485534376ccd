import { type AuditScope, rejected } from '@lictor/protocol/internal';
import { readConfigEntries, readConfigEntry } from '../fsm/config-entries/write.ts';
import { hasFeature } from '../fsm/features.ts';
import type { StateReader } from '../state/types.ts';

/** Returns which entry puts the destination into audit mode, or undefined when its intentions are enforced. */
export function auditScopeOf(reader: StateReader, destination: string): AuditScope | undefined {
  if (readConfigEntry(reader, 'mesh', 'mesh')?.AuditIntentions === true) return 'mesh';
  return readConfigEntries(reader, 'service-intentions', destination).some(({ Audit }) => Audit === true) ? 'destination' : undefined;
}

/** @throws LictorError `rejected` while a server may not know audit mode */
export function requireAuditFeature(reader: StateReader): void {
  if (!hasFeature(reader, 'audit-mode')) throw rejected('Audit mode can be used once all servers run a version that has it');
}
