import type { Intention, IntentionSuggestion, IntentionSuggestions, UnsettledPair } from '@lictor/protocol';
import { useLive } from '../../api/live.ts';
import { call, lictor, operation } from '../../api/request.ts';
import { Action } from '../../components/confirm.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { Section } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Code, Notice, Status, Time } from '../../components/values.tsx';
import { formatCount, plural } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { describePair, intentionLink, pairOf, queryOf } from './pair.ts';

const PASSES_BY: Readonly<Record<IntentionSuggestion['PassesBy'], string>> = {
  default: 'the default policy',
  wildcard: 'a wildcard',
  audit: 'audit mode',
};
const MAX_NAMED = 20;

const PAIR_COLUMNS: readonly Column<IntentionSuggestion | UnsettledPair>[] = [
  { name: 'Pair', value: describePair, cell: (pair) => <a href={intentionLink(pair)}>{describePair(pair)}</a> },
  { name: 'Calls', value: ({ Calls }) => Calls },
  { name: 'First seen', value: ({ FirstSeen }) => FirstSeen, cell: ({ FirstSeen }) => <Time at={FirstSeen} /> },
  { name: 'Last seen', value: ({ LastSeen }) => LastSeen, cell: ({ LastSeen }) => <Time at={LastSeen} /> },
];
const UNSETTLED_COLUMNS: readonly Column<UnsettledPair>[] = [...PAIR_COLUMNS, { name: 'Reason', value: ({ Reason }) => Reason }];
const COLUMNS: readonly Column<IntentionSuggestion>[] = [
  ...PAIR_COLUMNS,
  { name: 'Passes by', value: ({ PassesBy }) => PASSES_BY[PassesBy] },
  { name: 'Under default deny', cell: (pair) => <Status is={pair.BreaksUnderDefaultDeny ? 'denied' : 'allowed'} /> },
  { name: 'Actions', cell: (pair) => <AllowPairs label="Allow" pairs={[pair]} /> },
];

/** Exact intentions for the calls that were seen, and what default deny would break without them. */
export function Suggestions({ destination = '' }: { destination?: string }) {
  const answer = useLive<IntentionSuggestions>(path`/v1/connect/intentions/suggest?destination=${destination}`);
  const pairs = answer.value?.Suggestions ?? [];
  const broken = pairs.filter((pair) => pair.BreaksUnderDefaultDeny).length;
  return (
    <Section title="Suggested intentions" actions={pairs.length > 1 && <AllowPairs label="Allow all" pairs={pairs} />}>
      <Loaded answer={answer} what="calls">
        {({ Since, Truncated, Unsettled, Unobserved }) => (
          <>
            <Notice tone={broken > 0 ? 'warn' : 'plain'}>
              Default deny would break {broken === 0 ? 'none' : formatCount(broken)} of these pairs. Observation began <Time at={Since} />,
              and callers that have been silent since then are not known.
              {Truncated && ' A limit was reached, so pairs may be missing.'}
            </Notice>
            <Table what="suggestions" rows={pairs} columns={COLUMNS} id={queryOf} />
            {Unsettled.length > 0 && (
              <>
                <Notice tone="warn">
                  Default deny may also break the pairs below. They need your decision, because a plain allow would overrule an intention.
                </Notice>
                <Table what="unsettled pairs" rows={Unsettled} columns={UNSETTLED_COLUMNS} id={queryOf} />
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

function AllowPairs({ label, pairs }: { label: string; pairs: readonly IntentionSuggestion[] }) {
  const writes = pairs.map((pair) => {
    const body = {
      Action: 'allow',
      SourcePeer: pair.SourcePeer,
      Description: `Calls were observed from ${pair.FirstSeen} to ${pair.LastSeen}`,
    };
    const command = pair.SourcePeer ? undefined : lictor('intention create', {}, pair.Source, pair.Destination);
    return { id: queryOf(pair), ...operation('PUT', `/v1/connect/intentions/exact?${queryOf(pair)}`, { body, command }) };
  });
  const run = async (): Promise<void> => {
    // A pair may have been denied while the dialog was open.
    const decided = new Set((await call<Intention[]>('GET', '/v1/connect/intentions')).map((rule) => queryOf(pairOf(rule))));
    for (const write of writes) if (!decided.has(write.id)) await write.run();
  };
  return (
    <Action
      needs={['intention', pairs[0]?.Destination ?? '']}
      label={label}
      verb="Allow"
      title={`Allow ${plural(pairs.length, 'pair')}`}
      command={writes.map(({ command }) => command).join('\n')}
      run={run}
      effect={
        <>
          <p>A caller that should not have called is listed too, so read the list.</p>
          <Code>{pairs.map(describePair).join('\n')}</Code>
        </>
      }
    />
  );
}
