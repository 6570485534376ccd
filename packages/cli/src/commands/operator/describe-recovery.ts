import type { RecoveryPlan, Survivor } from '@lictor/server/internal';
import { columnize } from '../../text/columns.ts';

const HEADER = ['Data Dir', 'Node ID', 'Term', 'Last Index', 'Last Term', 'Committed', 'Snapshot', 'Voters', 'Use'];

/** Formats a table with one line for each surviving server, with the most advanced log first. */
export function describeSurvivors(plan: RecoveryPlan, survivors: readonly Survivor[]): string {
  const inOrder = survivors.toSorted((left, right) => right.last.term - left.last.term || right.last.index - left.last.index);
  const rows = inOrder.map((survivor) => [
    survivor.dataDir,
    survivor.nodeId,
    String(survivor.term),
    String(survivor.last.index),
    String(survivor.last.term),
    String(survivor.commit),
    survivor.snapshot.index === 0 ? '-' : String(survivor.snapshot.index),
    String(survivor.membership.voters.length),
    useOf(survivor, plan),
  ]);
  return columnize([HEADER, ...rows]);
}

function useOf(survivor: Survivor, { best, dropped }: RecoveryPlan): string {
  if (survivor === best) return 'best log';
  const reason = dropped.find((each) => each.survivor === survivor)?.reason;
  if (reason === 'diverged') return 'not used: contradicts the best log';
  if (reason === 'behind') return 'not used: too many are behind';
  return 'yes';
}

/** Describes possible losses and the servers of the new cluster. */
export function describePlan(plan: RecoveryPlan): string {
  return [...losses(plan), '', 'The new cluster:', ...plan.peers.map(({ id, address }) => `   ${id}  ${address}`), ...warnings(plan)].join(
    '\n',
  );
}

function losses({ best, missing, voters, mayLoseAcknowledged, uncertain, dropped }: RecoveryPlan): string[] {
  const lines = [`The new cluster continues from entry ${best.last.index} of term ${best.last.term}, in ${best.dataDir}.`];
  lines.push(
    mayLoseAcknowledged
      ? `DATA MAY BE LOST: ${missing.length} of ${voters.length} voters are missing. They are a majority, and may have acknowledged writes that this log does not contain.`
      : `No acknowledged write is lost: ${missing.length === 0 ? 'no voter is missing' : `only ${missing.length} of ${voters.length} voters are missing`}.`,
  );
  if (uncertain !== undefined) {
    const { from, through } = uncertain;
    const which = from === through ? `Entry ${from} is` : `Entries ${from} to ${through} are`;
    lines.push(`${which} kept, but may not have been committed. The client may have received an error or no answer.`);
  }
  for (const { survivor, reason } of dropped) {
    if (reason === 'diverged') lines.push(`Entries that only ${survivor.dataDir} contains were never committed and are dropped.`);
  }
  return lines;
}

function warnings({ hasQuorum, missing, kept, peers }: RecoveryPlan): string[] {
  const lines: string[] = [];
  if (hasQuorum) lines.push('', 'These servers are a majority. Start them, and they elect a leader without a recovery.');
  if (missing.length > 0) lines.push('', `Missing: ${missing.join(', ')}. These servers must never start again with their old data.`);
  const unseen = peers.filter(({ id }) => !kept.some(({ nodeId }) => nodeId === id));
  if (unseen.length > 0) {
    lines.push(
      '',
      `Not inspected: ${unseen.map(({ id }) => id).join(', ')}. Compare the log of each with the best one, then recover it with the same -server flags.`,
    );
  }
  const repeated = kept.filter(({ hasPeersFile }) => hasPeersFile);
  if (repeated.length > 0) lines.push('', `An existing peers.json is replaced in: ${repeated.map(({ dataDir }) => dataDir).join(', ')}`);
  return lines;
}
