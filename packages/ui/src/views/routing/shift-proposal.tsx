import { messageOf } from '@lictor/base';
import type { ConfigEntry } from '@lictor/protocol/internal';
import type { Proposal } from '../../components/confirm.tsx';
import { Diff } from '../../components/diff.tsx';
import { Notice } from '../../components/values.tsx';
import { formatJson } from '../../text/format.ts';
import { putEntry, writableFields } from '../config/entry.ts';
import type { EntryChange, Finding } from './shift-draft.ts';

/** Writes the entries one after the other, each by compare-and-set, and stops at the first that fails. */
export function proposalOf(service: string, changes: readonly EntryChange[], warnings: readonly Finding[]): Proposal {
  const writes = changes.map(({ before, after }) => ({ kind: after.Kind, ...putEntry(writableFields(after), before.ModifyIndex) }));
  const run = async (): Promise<void> => {
    for (const [position, write] of writes.entries()) {
      await write.run().catch((cause: unknown) => {
        if (position === 0) throw cause;
        const done = writes.slice(0, position).map(({ kind }) => kind);
        throw new Error(`Written: ${done.join(', ')}. The weights have not changed. For the ${write.kind}: ${messageOf(cause)}`, { cause });
      });
    }
  };
  return {
    title: `Shift the traffic of ${service}`,
    verb: 'Shift traffic',
    command: writes.map(({ command }) => command).join(' &&\n'),
    run,
    effect: (
      <>
        {warnings.map(({ text }) => (
          <Notice tone="warn">{text}</Notice>
        ))}
        {changes.map(({ before, after }) => (
          <>
            <h3>
              {before.ModifyIndex === 0 ? 'Create' : 'Change'} the {after.Kind}
            </h3>
            <Diff before={storedTextOf(before)} after={formatJson(writableFields(after))} />
          </>
        ))}
      </>
    ),
  };
}

/** The text of a stored entry. It is empty for one that does not exist. */
export function storedTextOf(entry: ConfigEntry): string {
  return entry.ModifyIndex === 0 ? '' : formatJson(writableFields(entry));
}
