import { messageOf } from '@lictor/base';
import { foldName, type IntentionSuggestion } from '@lictor/protocol/internal';
import { type Proposal, propose, WriteButton } from '../../components/confirm.tsx';
import { Code } from '../../components/values.tsx';
import { plural } from '../../text/format.ts';
import { putEntry, writableFields } from '../config/entry.ts';
import { LegacyWarning } from '../config/legacy-warning.tsx';
import { describePair } from './pair.ts';
import { absentEntry, type IntentionsEntry, ruleIn, withRule } from './write.tsx';

interface Props {
  readonly label: string;
  readonly pairs: readonly IntentionSuggestion[];
  /** The stored entries of all destinations. */
  readonly entries: readonly IntentionsEntry[];
}

/** Adds an intention for each pair that has none. Each destination is one write by compare-and-set, so no denial is overwritten. */
export function AllowPairs({ label, pairs, entries }: Props) {
  return (
    <WriteButton needs={['intention', pairs[0]?.Destination ?? '']} onClick={() => propose(proposalFor(pairs, entries))}>
      {label}
    </WriteButton>
  );
}

function proposalFor(pairs: readonly IntentionSuggestion[], entries: readonly IntentionsEntry[]): Proposal {
  const stored = new Map(entries.map((entry) => [foldName(entry.Name), entry]));
  const entryOf = ({ Destination }: IntentionSuggestion) => stored.get(foldName(Destination)) ?? absentEntry(Destination);
  // Suggestions are polled, so they may be older than the entries.
  const undecided = pairs.filter((pair) => ruleIn(entryOf(pair), pair) === undefined);
  const writes = Array.from(Map.groupBy(undecided, ({ Destination }) => foldName(Destination)).values(), (callers) => {
    const entry = entryOf(callers[0]!);
    return { entry, ...putEntry(writableFields(callers.reduce(withAllowed, entry)), entry.ModifyIndex) };
  });
  const run = async (): Promise<void> => {
    for (const [written, write] of writes.entries()) {
      await write.run().catch((cause: unknown) => {
        const done = written === 0 ? '' : `The callers of ${plural(written, 'destination')} were allowed. `;
        throw new Error(`${done}For ${write.entry.Name}: ${messageOf(cause)}`, { cause });
      });
    }
  };
  return {
    verb: 'Allow',
    title: `Allow ${plural(undecided.length, 'pair')}`,
    command: writes.map(({ command }) => command).join('\n'),
    run,
    effect: (
      <>
        <p>A caller that should not have called is listed too, so read the list.</p>
        <Code>{undecided.map(describePair).join('\n')}</Code>
        {writes.map(({ entry }) => (
          <LegacyWarning entry={entry} />
        ))}
      </>
    ),
  };
}

function withAllowed(entry: IntentionsEntry, pair: IntentionSuggestion): IntentionsEntry {
  return withRule(entry, pair, { Action: 'allow', Description: `Calls were observed from ${pair.FirstSeen} to ${pair.LastSeen}` });
}
