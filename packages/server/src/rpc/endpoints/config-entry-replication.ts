import { type Authorizer, checkConfigEntryKind, requireAccess, requireAccessBelow } from '@lictor/mesh/internal';
import {
  type ConfigEntry,
  type ConfigEntryId,
  rejected,
  type RpcRequest,
  type RpcValue,
  type ServerRpc,
  type WriteReply,
} from '@lictor/protocol/internal';
import { readConfigEntry } from '../../fsm/config-entries/write.ts';
import { readBatch, requireReachedIndex } from '../../replication/batches.ts';
import { isReplicatedKind, replicatedEntries } from '../../replication/config-entries/entries.ts';
import type { ConfigReplication } from '../../replication/config-entries/replicator.ts';
import { NO_PROGRESS } from '../../replication/loop.ts';
import type { AsyncReadEndpoints, ReadEndpoints, WriteContext } from '../types.ts';
import { authorizeEntryWrite, type ConfigWrite, type ConfigWrites, parseAuthorizedEntry, parseBatch } from './config-entry.ts';

/** The reads by which secondary datacenters replicate config entries from the primary. */
export const configReplicationReads = {
  'ConfigEntry.ReplicaList': (reader, { knownIndex }, { authorizer }) => {
    requireAllEntries(authorizer);
    requireReachedIndex(reader, knownIndex);
    return replicatedEntries(reader).map(({ Kind, Name, Hash }) => ({ kind: Kind, name: Name, hash: Hash ?? 0 }));
  },
  'ConfigEntry.ReplicaRead': (reader, { ids }, { authorizer }) => {
    requireAllEntries(authorizer);
    return readBatch(ids, ({ kind, name }) => (isReplicatedKind(kind) ? readConfigEntry(reader, kind, name) : undefined));
  },
} satisfies ReadEndpoints;

export function createConfigReplicationAsyncReads(replication: ConfigReplication | undefined) {
  return {
    'ConfigEntry.ReplicationStatus': async (_request, context) => ({
      index: context.reader().appliedIndex,
      value: {
        Enabled: replication !== undefined,
        SourceDatacenter: replication?.primaryDatacenter ?? '',
        ...(replication?.loop.progress ?? NO_PROGRESS),
      },
    }),
  } satisfies AsyncReadEndpoints;
}

/**
 * Passes writes of replicated kinds on to the primary datacenter, because the next round would undo them here. The caller's token needs its
 * permissions in both datacenters.
 */
export function withWritesInPrimary(local: ConfigWrites, replication: ConfigReplication | undefined, server: ServerRpc): ConfigWrites {
  if (replication === undefined) return local;
  const primary = new PrimaryEntries(replication, server);
  return {
    'ConfigEntry.Apply': async (request, context) => {
      const entry = parseAuthorizedEntry(request.entry, context.authorizer);
      if (!isReplicatedKind(entry.Kind)) return local['ConfigEntry.Apply'](request, context);
      primary.refuseAuditMode(entry);
      const id = { kind: entry.Kind, name: entry.Name };
      const cas = await primary.translateCas(id, request.cas, context);
      if (cas === undefined) return { index: context.reader().appliedIndex, value: false };
      return primary.write(
        'ConfigEntry.Apply',
        { ...request, ...cas },
        context,
        (isDone) => isDone && copyOf(id, context)?.Hash !== entry.Hash,
      );
    },
    'ConfigEntry.Delete': async (request, context) => {
      if (!isReplicatedKind(request.kind)) return local['ConfigEntry.Delete'](request, context);
      authorizeEntryWrite(context.authorizer, { Kind: checkConfigEntryKind(request.kind), Name: request.name });
      // Deleting an absent entry succeeds whatever the compare-and-set says, so only the index of a copy is translated.
      const cas =
        request.cas !== undefined && copyOf(request, context) === undefined
          ? { cas: 0 }
          : await primary.translateCas(request, request.cas, context);
      if (cas === undefined) return { index: context.reader().appliedIndex, value: false };
      return primary.write(
        'ConfigEntry.Delete',
        { ...request, ...cas },
        context,
        (isDone) => isDone && copyOf(request, context) !== undefined,
      );
    },
    'ConfigEntry.ApplyBatch': async (request, context) => {
      const entries = parseBatch(request.entries, context);
      if (!entries.some(({ Kind }) => isReplicatedKind(Kind))) return local['ConfigEntry.ApplyBatch'](request, context);
      for (const entry of entries) {
        primary.refuseLocalKind(entry);
        primary.refuseAuditMode(entry);
      }
      return primary.write(
        'ConfigEntry.ApplyBatch',
        request,
        context,
        (changes) => !request.isPlan && changes.some(({ Action }) => Action !== 'none'),
      );
    },
  };
}

/** The primary datacenter's entries, as the writes of a secondary reach them. */
class PrimaryEntries {
  readonly #replication: ConfigReplication;
  readonly #server: ServerRpc;

  constructor(replication: ConfigReplication, server: ServerRpc) {
    this.#replication = replication;
    this.#server = server;
  }

  /**
   * Makes the write, and waits briefly for its copy when `needsCopy` says that one is to come. The reply carries an index of this datacenter,
   * because a local read that waited for the primary's index might never return.
   */
  async write<M extends ConfigWrite>(
    method: M,
    request: RpcRequest<M>,
    context: WriteContext,
    needsCopy: (value: RpcValue<M>) => boolean,
  ): Promise<WriteReply<RpcValue<M>>> {
    const { loop, primaryDatacenter: datacenter } = this.#replication;
    const { index, value } = (await this.#server.call(method, request, { ...context.options, datacenter })) as WriteReply<RpcValue<M>>;
    if (needsCopy(value)) await loop.catchUp(index);
    return { index: context.reader().appliedIndex, value };
  }

  /**
   * Turns the index of a compare-and-set, which the caller has read here, into the one that the same entry has in the primary.
   * @returns undefined when the entry has changed since, here or there
   */
  async translateCas(id: ConfigEntryId, cas: number | undefined, context: WriteContext): Promise<{ readonly cas?: number } | undefined> {
    if (cas === undefined) return {};
    const copy = copyOf(id, context);
    if (cas !== (copy?.ModifyIndex ?? 0)) return undefined;
    if (copy === undefined) return { cas };
    const options = { ...context.options, datacenter: this.#replication.primaryDatacenter };
    const { value: original } = await this.#server.call('ConfigEntry.Get', { kind: id.kind, name: id.name }, options);
    return original !== null && original.Hash === copy.Hash ? { cas: original.ModifyIndex } : undefined;
  }

  refuseLocalKind({ Kind, Name }: ConfigEntry): void {
    if (isReplicatedKind(Kind)) return;
    const primary = this.#replication.primaryDatacenter;
    throw rejected(`${Kind}/${Name} stays in this datacenter, and other entries of the batch go to ${primary}: write two batches`);
  }

  refuseAuditMode({ AuditIntentions }: ConfigEntry): void {
    if (AuditIntentions !== true) return;
    const primary = this.#replication.primaryDatacenter;
    throw rejected(`The mesh entry belongs to ${primary}, so AuditIntentions would apply there: audit single destinations here`);
  }
}

/** Requires access to every replicated entry. A filtered list would make the secondary delete what its token cannot see. */
function requireAllEntries(authorizer: Authorizer): void {
  requireAccess(authorizer, 'mesh', '', 'read');
  requireAccessBelow(authorizer, 'service', '', 'read');
}

function copyOf({ kind, name }: ConfigEntryId, context: WriteContext): ConfigEntry | undefined {
  return readConfigEntry(context.reader(), kind, name);
}
