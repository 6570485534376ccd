import { type ConfigEntry, isSameName } from '@lictor/protocol/internal';
import { type LiveAnswer, orElse, useLive } from '../../api/live.ts';
import type { WritePermission } from '../../api/permissions.ts';
import type { Operation } from '../../api/request.ts';
import { Action, type Proposal } from '../../components/confirm.tsx';
import { Diff } from '../../components/diff.tsx';
import { formatJson } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { deleteEntry, putEntry, writableFields } from '../config/entry.ts';
import { EntryWarnings } from '../config/entry-warnings.tsx';
import { describePair, intentionLink, type Pair, type Rule } from './pair.ts';

export interface IntentionsEntry extends ConfigEntry {
  readonly Audit?: boolean;
  readonly Sources?: readonly EntrySource[];
}

type EntrySource = Rule & { readonly Name: string; readonly Peer?: string };

/** The entry with all intentions of a destination. One that does not exist is empty and has the index 0. */
export function useIntentionsEntry(Name: string): LiveAnswer<IntentionsEntry> {
  return orElse(useLive<IntentionsEntry>(path`/v1/config/service-intentions/${Name}`), absentEntry(Name));
}

export function absentEntry(Name: string): IntentionsEntry {
  return { Kind: 'service-intentions', Name, CreateIndex: 0, ModifyIndex: 0 };
}

/** Finds the source of a pair in an entry, ignoring the case of service names. */
export function ruleIn(entry: IntentionsEntry, { Source, SourcePeer = '' }: Pair): EntrySource | undefined {
  return entry.Sources?.find(({ Name, Peer = '' }) => isSameName(Name, Source) && Peer === SourcePeer);
}

/** Returns the entry with a new rule for the pair, or without one. */
export function withRule(entry: IntentionsEntry, pair: Pair, rule: Rule | undefined): IntentionsEntry {
  const { Sources = [] } = entry;
  const old = ruleIn(entry, pair);
  const added = rule === undefined ? [] : [{ Name: pair.Source, ...(pair.SourcePeer && { Peer: pair.SourcePeer }), ...rule }];
  return { ...entry, Sources: Sources.toSpliced(old === undefined ? Sources.length : Sources.indexOf(old), 1, ...added) };
}

/** Intentions are written as their entry, because only that write has compare-and-set. The user confirms exactly the difference that is applied. */
export function changeEntry(before: IntentionsEntry, after: IntentionsEntry, note?: string): Operation & Pick<Proposal, 'effect'> {
  const textOf = (entry: IntentionsEntry): string => (entry.Sources?.length || entry.Audit ? formatJson(writableFields(entry)) : '');
  const index = before.ModifyIndex;
  return {
    ...(textOf(after) === '' ? deleteEntry('service-intentions', before.Name, index) : putEntry(writableFields(after), index)),
    effect: (
      <>
        {note && <p>{note}</p>}
        <EntryWarnings entry={before} />
        <Diff before={textOf(before)} after={textOf(after)} />
      </>
    ),
  };
}

/** The buttons that allow or deny a pair. */
export function VerdictActions({ pair }: { pair: Pair }) {
  const { value: entry } = useIntentionsEntry(pair.Destination);
  if (entry === undefined) return null;
  const needs: WritePermission = ['intention', pair.Destination];
  const change = (verdict: 'allow' | 'deny', note: string) =>
    changeEntry(entry, withRule(entry, pair, { Action: verdict, Description: ruleIn(entry, pair)?.Description }), note);
  return (
    <>
      <Action needs={needs} verb="Allow" title={`Allow ${describePair(pair)}`} {...change('allow', 'All of its calls will pass.')} />
      <Action
        needs={needs}
        verb="Deny"
        title={`Deny ${describePair(pair)}`}
        isDangerous
        {...change('deny', 'Its calls will be refused, unless the destination or the mesh is in audit mode.')}
      />
      <a class="button" href={intentionLink(pair)}>
        Edit intention
      </a>
    </>
  );
}
