import { sameFields } from '@lictor/base';
import { isLive, type MemberTable, type Node } from './member-table.ts';
import type { AliveMessage, MemberRecord } from './message.ts';

type Content = Pick<AliveMessage, 'id' | 'address' | 'tags' | 'versions'>;

/** Whether `alive`, which comes from another address, may take the name of `known`. */
export function mayReplace(known: Node, alive: AliveMessage, nowMs: number, reclaimMs: number): 'yes' | 'if-newer' | 'no' {
  // The same node has a new address. It is accepted only once it is suspected or dead at the old one, because otherwise two nodes might
  // share this ID.
  if (known.state !== 'alive' && known.id !== '' && known.id === alive.id) return 'if-newer';
  if (known.state === 'left') return 'yes';
  if (known.state === 'dead' && nowMs - known.changedMs > reclaimMs) return 'yes';
  return 'no';
}

export function hasSameContent(one: Content, other: Content): boolean {
  return (
    one.id === other.id && one.address === other.address && sameFields(one.versions, other.versions) && sameFields(one.tags, other.tags)
  );
}

/**
 * Returns why these members cannot join this pool: two members would share an id or a name, or there is no common protocol version.
 * Undefined if they can.
 */
export function conflictOfMerge(table: MemberTable, records: readonly MemberRecord[]): string | undefined {
  for (const record of records) {
    if (record.state !== 'alive') continue;
    const reason = conflictOfId(table, record) ?? conflictOfName(table, record);
    if (reason !== undefined) return reason;
  }
  return conflictOfVersions(table, records);
}

function conflictOfId(table: MemberTable, { node, id, address }: MemberRecord): string | undefined {
  const owner = table.ownerOf(id);
  if (owner === undefined || owner.name === node || !isLive(owner)) return undefined;
  return `Member '${node}' has conflicting node ID '${id}' with member '${owner.name}' (${address} and ${owner.address})`;
}

function conflictOfName(table: MemberTable, { node, id, address }: MemberRecord): string | undefined {
  const owner = table.get(node);
  if (owner?.state !== 'alive' || owner.address === address || (id !== '' && id === owner.id)) return undefined;
  return `Member '${node}' at ${address} has the name of a member that is alive at ${owner.address}: use another node name, or wait until that one is gone`;
}

/** Every member must understand the version that each member uses. */
function conflictOfVersions(table: MemberTable, records: readonly MemberRecord[]): string | undefined {
  let lowest = 0;
  let highest = Infinity;
  const theirs = records.filter(({ state }) => state === 'alive').map(({ node, versions }) => ({ name: node, versions }));
  const ours = [...table.nodes()].filter(isLive);
  for (const { versions } of [...ours, ...theirs]) {
    lowest = Math.max(lowest, versions.min);
    highest = Math.min(highest, versions.max);
  }
  for (const { name, versions } of [...theirs, ...ours]) {
    if (versions.current < lowest || versions.current > highest)
      return `Node '${name}' protocol version (${versions.current}) is incompatible: [${lowest}, ${highest}]`;
  }
  return undefined;
}

/** The same conflict arrives with each broadcast and each table, so it is reported only once in this time. */
const REPORT_INTERVAL_MS = 30_000;
const MAX_CONFLICTS = 256;

/** Conflicts that were reported recently. */
export class RecentConflicts {
  readonly #reportedMs = new Map<string, number>();

  /** @returns whether to report the conflict now */
  shouldReport(what: string, known: string, claimedFrom: string, nowMs: number): boolean {
    const key = `${what} ${known} ${claimedFrom}`;
    const reportedMs = this.#reportedMs.get(key);
    if (reportedMs !== undefined && nowMs - reportedMs < REPORT_INTERVAL_MS) return false;
    if (this.#reportedMs.size >= MAX_CONFLICTS) this.#reportedMs.clear();
    this.#reportedMs.set(key, nowMs);
    return true;
  }
}
