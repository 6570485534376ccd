import { type Intention, isSameName, WILDCARD } from '@lictor/protocol/internal';
import { ApiError, type IntentionInput, type LictorClient, type QueryOptions } from '@lictor/sdk';
import { type Io, printError } from '../../framework/io.ts';

/** The fields of an intention that are shown. The namespaces may be missing. */
export type IntentionView = Pick<Intention, 'SourceName' | 'DestinationName'> & {
  readonly SourceNS?: string;
  readonly SourcePeer?: string | undefined;
  readonly DestinationNS?: string;
  readonly Action?: string;
  readonly Audit?: boolean | undefined;
  readonly Permissions?: readonly unknown[];
};

/** Formats an intention, such as `web => db (allow)` or `web => api (2 permissions)`. */
export function formatIntention(intention: IntentionView): string {
  return `${sourceOf(intention)} => ${destinationOf(intention)} (${describeAction(intention)})`;
}

export function sourceOf({ SourceNS, SourceName, SourcePeer }: IntentionView): string {
  return callerName(qualified(SourceNS, SourceName), SourcePeer);
}

export function destinationOf({ DestinationNS, DestinationName }: IntentionView): string {
  return qualified(DestinationNS, DestinationName);
}

/** Parses `name`, `namespace/name` or `partition/namespace/name`. @throws Error */
export function parseTarget(text: string): { readonly namespace: string; readonly name: string } {
  const parts = text.split('/');
  if (parts.length > 3) throw new Error("input can contain at most two '/'");
  // Without its peer or partition, the name would mean the local service.
  if (parts.length > 1 && text.startsWith('peer:')) throw new Error('only a service-intentions config entry can name a peer');
  if (parts.length === 3 && !/^(?:default)?\//i.test(text)) throw new Error('there is only the partition "default"');
  return { namespace: parts.at(-2) ?? '', name: parts.at(-1) ?? '' };
}

export function actionOf({ Action = '', Audit }: IntentionView): string {
  return Audit ? `${Action}, audited` : Action;
}

/** The name of a source with its peer, as the API takes it. */
export function callerName(name: string, peer: string | undefined): string {
  return peer ? `peer:${peer}/${name}` : name;
}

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

/**
 * Creates an intention through the legacy API, which keeps the IDs of the destination's other intentions. That API refuses a destination
 * that was written as a config entry, as every destination in audit mode is. The intention is then written by its source and destination.
 */
export async function addIntention({ connect }: LictorClient, intention: IntentionInput): Promise<void> {
  try {
    await connect.createIntention(intention);
  } catch (error) {
    if (!(error instanceof ApiError && error.body.includes('cannot use legacy intention API'))) throw error;
    const { value: existing } = await connect.intentionExact(sourceOf(intention), destinationOf(intention));
    if (existing !== undefined) throw new Error('an intention for this source and destination exists', { cause: error });
    await connect.upsertIntention(intention);
  }
}

/** Whether a write was refused because it would discard the metadata that the legacy API keeps for the destination's intentions. */
export function wouldLoseMetadata(error: unknown): boolean {
  return error instanceof ApiError && error.body.includes('LegacyMeta must be omitted');
}

function describeAction(intention: IntentionView): string {
  const { Permissions = [] } = intention;
  if (Permissions.length === 0) return actionOf(intention);
  return Permissions.length === 1 ? '1 permission' : `${Permissions.length} permissions`;
}

function qualified(namespace: string | undefined, name: string): string {
  return namespace && namespace !== 'default' ? `${namespace}/${name}` : name;
}
