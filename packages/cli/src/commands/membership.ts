import { joinHostPort } from '@lictor/base';
import type { AgentMember } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, describeError, EXIT, withErrorPrefix } from '../framework/command.ts';
import { booleanFlag, stringFlag } from '../framework/flags.ts';
import { partitionFlag } from '../framework/http-flags.ts';
import { print, printError } from '../framework/io.ts';
import { columnize } from '../text/columns.ts';
import { formatPairs } from '../text/go-maps.ts';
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

export const membersCommand = defineApiCommand({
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
  takesNoArguments: true,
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

export const joinCommand = defineApiCommand({
  usage: `
Usage: {program} join [options] ADDRESS...

  Makes the agent join the cluster of the members at these addresses.
`,
  flags: { ...partitionFlag, wan: booleanFlag('Join the WAN pool, which connects the servers of all datacenters.') },
  run: async ({ flags, args, io, help, client }) => {
    if (args.length === 0) throw new CommandFailure(`At least one address to join must be specified.\n\n${help}`);
    if (args.some((word) => word.startsWith('-'))) throw new CommandFailure('Flags must come before the addresses.');
    const { agent } = client();
    let joined = 0;
    for (const address of args) {
      try {
        await agent.join(address, flags.wan);
        joined++;
      } catch (error) {
        printError(io, `Error joining address '${address}': ${describeError(error)}`);
      }
    }
    if (joined === 0) throw new CommandFailure('Failed to join any nodes.');
    print(io, `Successfully joined cluster by contacting ${joined} nodes.`);
  },
});

export const leaveCommand = defineApiCommand({
  usage: `
Usage: {program} leave [options]

  Makes the agent leave the cluster gracefully and then stop.
`,
  flags: {},
  run: async ({ args, io, help, client }) => {
    if (args.length > 0) {
      printError(io, `Error found unexpected args: [${args.join(' ')}]`);
      print(io, help);
      return EXIT.failure;
    }
    await withErrorPrefix('Error leaving', () => client().agent.leave());
    print(io, 'Graceful leave complete');
    return EXIT.ok;
  },
});

export const forceLeaveCommand = defineApiCommand({
  usage: `
Usage: {program} force-leave [options] NODE

  Marks a member as left. Use it for nodes that failed and will not come back. A
  member that is still alive joins again.
`,
  flags: {
    ...partitionFlag,
    prune: booleanFlag('Also remove the node from the list of members and from the catalog.'),
    wan: booleanFlag('Mark the member as left in the WAN pool only.'),
  },
  run: async ({ flags, args, help, client }) => {
    const [node] = args;
    if (node === undefined || args.length !== 1)
      throw new CommandFailure(`A single node name must be specified to force leave.\n\n${help}`);
    await withErrorPrefix('Error force leaving', () => client().agent.forceLeave(node, { prune: flags.prune, wan: flags.wan }));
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
  const details = rows.map(({ member: { Name, Addr, Port }, status, tags }) => [
    Name,
    joinHostPort(Addr, Port),
    status,
    formatPairs(tags, ','),
  ]);
  return [['Node', 'Address', 'Status', 'Tags'], ...details];
}
