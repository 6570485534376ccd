import { messageOf } from '@lictor/base';
import type { ConfigEntry, ConfigEntryKind } from '@lictor/protocol/internal';
import type { WritePermission } from '../../api/permissions.ts';
import { compareAndSet, lictor, type Operation, send } from '../../api/request.ts';
import { path } from '../../text/path.ts';
import { withInput } from '../../text/shell.ts';

/** The resource whose rule governs a write of each kind. */
export const KINDS: Readonly<Record<ConfigEntryKind, 'service' | 'intention' | 'mesh'>> = {
  'service-defaults': 'service',
  'service-router': 'service',
  'service-splitter': 'service',
  'service-resolver': 'service',
  'service-intentions': 'intention',
  'proxy-defaults': 'mesh',
  mesh: 'mesh',
  'ingress-gateway': 'mesh',
  'terminating-gateway': 'mesh',
  'api-gateway': 'mesh',
  'bound-api-gateway': 'mesh',
  'http-route': 'mesh',
  'tcp-route': 'mesh',
  'inline-certificate': 'mesh',
  'file-system-certificate': 'mesh',
  'exported-services': 'mesh',
  'jwt-provider': 'mesh',
};

export type EntryFields = Readonly<Record<string, unknown>>;

export function isKind(kind: string): kind is ConfigEntryKind {
  return Object.hasOwn(KINDS, kind);
}

export function permissionFor(kind: ConfigEntryKind, name: string): WritePermission {
  return KINDS[kind] === 'mesh' ? ['mesh'] : [KINDS[kind], name];
}

/** Removes the fields that the servers maintain, because they refuse some of those in a write. */
export function writableFields(entry: ConfigEntry): EntryFields {
  const fields = omit(entry, /^(?:CreateIndex|ModifyIndex|Hash|Status)$/);
  if (!Array.isArray(fields.Sources)) return fields;
  return { ...fields, Sources: (fields.Sources as EntryFields[]).map((source) => omit(source, /^(?:Precedence|Type|Legacy\w+)$/)) };
}

function omit(fields: EntryFields, names: RegExp): EntryFields {
  return Object.fromEntries(Object.entries(fields).filter(([name]) => !names.test(name)));
}

/**
 * Asks the servers whether they would accept these entries together, and writes nothing. Servers of an earlier release cannot tell, and
 * check each entry when it is written.
 * @throws Error with the servers' reason
 */
export async function checkEntries(entries: readonly EntryFields[]): Promise<void> {
  await send('PUT', '/v1/config-batch?plan', entries).catch((cause: unknown) => {
    const reason = messageOf(cause);
    if (/once all servers run a version|unknown RPC method/.test(reason)) return;
    throw new Error(`The servers would refuse this: ${reason.replace(/^entry \d+: /, '')}`, { cause });
  });
}

export function putEntry(fields: EntryFields, index: number): Required<Operation> {
  return {
    command: withInput(JSON.stringify(fields), lictor('config write', { cas: true, 'modify-index': index }, '-')),
    run: () => compareAndSet('PUT', '/v1/config', index, fields),
  };
}

export function deleteEntry(kind: ConfigEntryKind, name: string, index: number): Operation {
  return {
    command: lictor('config delete', { kind, name, cas: true, 'modify-index': index }),
    run: () => compareAndSet('DELETE', path`/v1/config/${kind}/${name}`, index),
  };
}
