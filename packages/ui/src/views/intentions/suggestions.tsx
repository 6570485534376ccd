import { messageOf } from '@lictor/base';
import type { Verdict } from '@lictor/mesh/internal';
import { foldName, type IntentionSuggestion, type IntentionSuggestions, type UnsettledPair } from '@lictor/protocol/internal';
import { useLive } from '../../api/live.ts';
import { type Proposal, propose, WriteButton } from '../../components/confirm.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { Section } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Code, Notice, Status, Time } from '../../components/values.tsx';
import { formatCount, plural } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { putEntry, writableFields } from '../config/entry.ts';
import { EntryWarnings } from '../config/entry-warnings.tsx';
import { useDefaultDecision } from './default-policy.tsx';
import { describePair, intentionLink, queryOf } from './pair.ts';
import { absentEntry, type IntentionsEntry, ruleIn, withRule } from './write.tsx';

interface AllowPairsProps {
  readonly label: string;
  readonly pairs: readonly IntentionSuggestion[];
  /** The stored entries of all destinations. */
  readonly entries: readonly IntentionsEntry[];
}

const PASSES_BY: Readonly<Record<IntentionSuggestion['PassesBy'], string>> = {
  default: 'the default policy',
  wildcard: 'a wildcard',
  audit: 'audit mode',
};
const MAX_NAMED = 20;

const PAIR_COLUMNS: readonly Column<IntentionSuggestion | UnsettledPair>[] = [
  { name: 'Pair', value: describePair, cell: (pair) => <a href={intentionLink(pair)}>{describePair(pair)}</a> },
  { name: 'Calls', isNumber: true, value: ({ Calls }) => Calls },
  { name: 'First seen', value: ({ FirstSeen }) => FirstSeen, cell: ({ FirstSeen }) => <Time at={FirstSeen} /> },
  { name: 'Last seen', value: ({ LastSeen }) => LastSeen, cell: ({ LastSeen }) => <Time at={LastSeen} /> },
];
const UNSETTLED_COLUMNS: readonly Column<UnsettledPair>[] = [...PAIR_COLUMNS, { name: 'Reason', value: ({ Reason }) => Reason }];

/** Exact intentions for the calls that were seen, and what default deny would break without them. */
export function Suggestions({ destination = '' }: { destination?: string }) {
  const answer = useLive<IntentionSuggestions>(path`/v1/connect/intentions/suggest?destination=${destination}`);
  const pairs = answer.value?.Suggestions ?? [];
  const entries = useLive<IntentionsEntry[]>('/v1/config/service-intentions').value;
  const allow = (label: string, chosen: readonly IntentionSuggestion[]) =>
    entries && <AllowPairs label={label} pairs={chosen} entries={entries} />;
  const defaultVerdict = useDefaultDecision(destination || undefined)?.defaultVerdict;
  const isDefaultDeny = defaultVerdict === 'deny';
  const columns: readonly Column<IntentionSuggestion>[] = [
    ...PAIR_COLUMNS,
    { name: 'Passes by', value: ({ PassesBy }) => PASSES_BY[PassesBy] },
    {
      name: isDefaultDeny ? 'When enforced' : 'Under default deny',
      cell: (pair) => <Status is={pair.BreaksUnderDefaultDeny ? 'denied' : 'allowed'} />,
    },
    { name: 'Actions', cell: (pair) => allow('Allow', [pair]) },
  ];
  const broken = pairs.filter((pair) => pair.BreaksUnderDefaultDeny).length;
  const hidden = answer.value?.Hidden;
  if (hidden === 'all')
    return (
      <Section title="Suggested intentions">
        <Notice tone="warn">The calls are hidden from your token, so no intention can be suggested.</Notice>
      </Section>
    );
  return (
    <Section title="Suggested intentions" actions={pairs.length > 1 && allow('Allow all', pairs)}>
      <Loaded answer={answer} what="calls">
        {({ Since, Truncated, Unsettled, Unobserved }) => (
          <>
            <Notice tone={broken > 0 || hidden ? 'warn' : 'plain'}>
              {summaryOf(pairs.length, broken, defaultVerdict)} Observation began <Time at={Since} />, and callers that have been silent
              since then are not known.
              {Truncated && ' A limit was reached, so pairs may be missing.'}
              {hidden && ' Pairs that your token may not see are left out, and may break.'}
            </Notice>
            {pairs.length > 0 && <Table what="suggestions" scope="suggested" rows={pairs} columns={columns} id={queryOf} />}
            {Unsettled.length > 0 && (
              <>
                <Notice tone="warn">
                  The pairs below may break {isDefaultDeny ? 'when the default policy is enforced' : 'under default deny'}. They need your
                  decision, because a plain allow would overrule an intention.
                </Notice>
                <Table what="unsettled pairs" scope="unsettled" rows={Unsettled} columns={UNSETTLED_COLUMNS} id={queryOf} />
              </>
            )}
            {Unobserved.length > 0 && (
              <p class="muted">
                No call was reported for {plural(Unobserved.length, 'service')}: {Unobserved.slice(0, MAX_NAMED).join(', ')}
                {Unobserved.length > MAX_NAMED ? ', …' : '.'}
              </p>
            )}
          </>
        )}
      </Loaded>
    </Section>
  );
}

/** Where the default is deny already, a pair that it would break passes only by audit mode or by an intention from `*` to `*`. */
function summaryOf(pairs: number, broken: number, defaultVerdict: Verdict | undefined): string {
  if (pairs === 0) return 'There is no intention to suggest for the observed calls.';
  if (defaultVerdict === 'allow') return `Default deny would break ${broken === 0 ? 'none' : formatCount(broken)} of these pairs.`;
  if (broken === 0) return 'These pairs pass by a wildcard. With intentions of their own, they would not need it.';
  const share = `${formatCount(broken)} of these pairs`;
  if (defaultVerdict === undefined) return `${share} would break if only intentions that name a service let calls pass.`;
  return `The default policy is deny. ${share} would break without audit mode, or without an intention from * to *.`;
}

/** Adds an intention for each pair that has none. Each destination is one write by compare-and-set, so no denial is overwritten. */
function AllowPairs({ label, pairs, entries }: AllowPairsProps) {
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
          <EntryWarnings entry={entry} />
        ))}
      </>
    ),
  };
}

function withAllowed(entry: IntentionsEntry, pair: IntentionSuggestion): IntentionsEntry {
  return withRule(entry, pair, { Action: 'allow', Description: `Calls were observed from ${pair.FirstSeen} to ${pair.LastSeen}` });
}
