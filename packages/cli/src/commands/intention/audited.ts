import { isSameName, WILDCARD } from '@lictor/protocol/internal';
import type { LictorClient, QueryOptions } from '@lictor/sdk';
import { type Io, printError } from '../../framework/io.ts';

/** The destinations in audit mode whose intentions the token may read. The wildcard stands for the mesh. */
export async function auditedDestinations({ config }: LictorClient, options: QueryOptions = {}): Promise<readonly string[]> {
  const [mesh, intentions] = await Promise.all([config.list('mesh', options), config.list('service-intentions', options)]);
  const services = intentions.value.filter(({ Audit }) => Audit === true).map(({ Name }) => Name);
  return mesh.value.some(({ AuditIntentions }) => AuditIntentions === true) ? [WILDCARD, ...services] : services;
}

/** Warns on standard error when audit mode keeps the intentions of a destination from being enforced. */
export async function warnOfAudit(client: LictorClient, io: Io, destination: string, options?: QueryOptions): Promise<void> {
  // Errors are ignored, because Consul before 1.10 lacks these kinds of config entries, and the command's own output does not need them.
  const audited = await auditedDestinations(client, options).catch(() => []);
  const concerned = audited.filter((name) => name === WILDCARD || destination === WILDCARD || isSameName(name, destination));
  if (concerned.length > 0) printError(io, `WARNING: Audit mode is on for ${concerned.map(scopeName).join(', ')}: denied calls pass.`);
}

export function scopeName(destination: string): string {
  return destination === WILDCARD ? 'the mesh' : destination;
}
