import { joinHostPort } from '@lictor/base';
import type { AgentMember } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../framework/command.ts';
import { EXIT } from '../framework/exit-codes.ts';
import { booleanFlag, stringFlag } from '../framework/flag-types.ts';
import { partitionFlag } from '../framework/http-flags.ts';
import { print } from '../framework/io.ts';
import { columnize } from '../text/columns.ts';
import { compileRegExp } from '../text/regexp.ts';

const ALL_SEGMENTS = '_all';
const ANY_STATUS = '.*';
const STATUS_NAMES = ['none', 'alive', 'leaving', 'left', 'failed'] as const;
const SERVER_ROLE = 'consul';
const CLIENT_ROLE = 'node';

/** A member with the tags that Consul's client adds for the default partition. */
interface Row {
  readonly member: AgentMember;
  readonly status: string;
  readonly tags: Readonly<Record<string, string>>;
}

export const command = defineApiCommand({
  synopsis: 'List the members of the cluster',
  usage: `
Usage: {program} members [options]

  Lists the members that the agent knows. The exit code is 2 if there are none
  to show.
`,
  flags: {
    ...partitionFlag,
    detailed: booleanFlag('Show the tags of each member.'),
    wan: booleanFlag('Show the WAN pool, which contains the servers of all datacenters.'),
    status: stringFlag('Show only members whose status matches this regular expression. Default: all.', ANY_STATUS, 'regexp'),
    segment: stringFlag('Show only members of this network segment. Default: all segments.', ALL_SEGMENTS),
    filter: stringFlag('Show only members that match this filter expression.', '', 'expression'),
  },
  run: async ({ flags, io, client }) => {
    const isWanted =
      flags.status === ANY_STATUS
        ? () => true
        : await compileRegExp(flags.status, (reason) => new CommandFailure(`Failed to compile status regexp: ${reason}`));
    const members = await withErrorPrefix('Error retrieving members', () =>
      client().agent.members({ segment: flags.segment, wan: flags.wan, filter: flags.filter }),
    );
    const rows = members.map((member) => toRow(member, flags.segment)).filter(({ status }) => isWanted(status));
    if (rows.length === 0) return EXIT.other;
    rows.sort(compareRows);
    print(io, columnize(flags.detailed ? detailedTable(rows) : standardTable(rows)));
    return EXIT.ok;
  },
});

function toRow(member: AgentMember, segment: string): Row {
  const tags: Record<string, string> = { ...member.Tags };
  tags.ap ||= 'default';
  if (segment === ALL_SEGMENTS && tags.role === SERVER_ROLE) tags.segment = '<all>';
  else tags.segment ||= '<default>';
  return { member, status: STATUS_NAMES[member.Status] ?? `unknown: ${member.Status}`, tags };
}

/** Sorts servers first, then by segment and name. */
function compareRows(a: Row, b: Row): number {
  const isServer = ({ tags }: Row): boolean => tags.role === SERVER_ROLE;
  if (isServer(a) !== isServer(b)) return isServer(a) ? -1 : 1;
  return compare(a.tags.segment ?? '', b.tags.segment ?? '') || compare(a.member.Name, b.member.Name);
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function standardTable(rows: readonly Row[]): string[][] {
  const header = ['Node', 'Address', 'Status', 'Type', 'Build', 'Protocol', 'DC', 'Partition', 'Segment'];
  return [header, ...rows.map(standardRow)];
}

function standardRow({ member, status, tags }: Row): string[] {
  const head = [member.Name, joinHostPort(member.Addr, member.Port), status];
  if (tags.role !== SERVER_ROLE && tags.role !== CLIENT_ROLE) return [...head, 'unknown', '', '', '', '', ''];
  const build = tags.build ? (tags.build.split(':')[0] ?? '') : '< 0.3';
  const type = tags.role === SERVER_ROLE ? 'server' : 'client';
  return [...head, type, build, tags.vsn ?? '', tags.dc ?? '', tags.ap ?? '', tags.segment ?? ''];
}

function detailedTable(rows: readonly Row[]): string[][] {
  const details = rows.map(({ member, status, tags }) => {
    const pairs = Object.keys(tags)
      .sort()
      .map((key) => `${key}=${tags[key]}`);
    return [member.Name, joinHostPort(member.Addr, member.Port), status, pairs.join(',')];
  });
  return [['Node', 'Address', 'Status', 'Tags'], ...details];
}
