import type { AclLearning } from '@lictor/protocol/internal';
import { CommandFailure, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag } from '../../framework/flags.ts';
import { print, printError } from '../../framework/io.ts';
import { type AclCall, defineAclCommand } from './shared/command.ts';
import { resolveTokenArgument } from './shared/ids.ts';
import { fieldLines, formatFlags, section, show } from './shared/output.ts';

export const startCommand = defineAclCommand({
  usage: `
Usage: {program} acl learn start [options] TOKEN

  Starts a new record of the permissions that a token uses or is refused in
  this datacenter. The token gains no permission.

  TOKEN is an accessor ID, a unique prefix of one, "self" or "anonymous".
`,
  flags: {},
  maxArguments: 1,
  run: (call) => changeRecord(call, 'start', 'Error starting learning mode', (id) => `Token "${id}" is in learning mode`),
});

export const stopCommand = defineAclCommand({
  usage: `
Usage: {program} acl learn stop [options] TOKEN

  Ends the learning mode of a token and keeps its record.

  TOKEN is an accessor ID, a unique prefix of one, "self" or "anonymous".
`,
  flags: {},
  maxArguments: 1,
  run: (call) => changeRecord(call, 'stop', 'Error stopping learning mode', (id) => `Token "${id}" has left learning mode`),
});

export const showCommand = defineAclCommand({
  usage: `
Usage: {program} acl learn show [options] TOKEN

  Prints a least-privilege policy for the recorded requests of a token.
  Read it before you grant it: it also allows what the token was rightly
  refused.

  TOKEN is an accessor ID, a unique prefix of one, "self" or "anonymous".

      $ {program} acl learn show 6a1253d2 | {program} acl policy create -name web -rules -
`,
  flags: { ...formatFlags, missing: booleanFlag('Print only the rules that the token is currently missing.') },
  maxArguments: 1,
  run: async (call) => {
    const { flags, args, io, client, query } = call;
    const id = await resolveTokenArgument(call, args[0]);
    const { value } = await withErrorPrefix('Error reading the record', () => client().acl.learn.find(id, query));
    if (value === undefined)
      throw new CommandFailure(`Nothing is recorded of token "${id}". Begin with: ${io.program} acl learn start ${id}`);
    if (value.Truncated)
      printError(io, 'Warning: the record has reached its limit, so these rules are incomplete. Replace similar names with a prefix rule.');
    show(call, value, ({ Rules, MissingRules }) => [(flags.missing ? MissingRules : Rules).trimEnd()]);
  },
});

export const listCommand = defineAclCommand({
  usage: `
Usage: {program} acl learn list [options]

  Lists the tokens that learning mode or log-only mode has recorded, each with
  the rules that it lacks now. In log-only mode these stand for the requests
  that enforcement would refuse.
`,
  flags: formatFlags,
  run: async (call) => {
    const { client, query } = call;
    const { value } = await withErrorPrefix('Failed to retrieve the records', () => client().acl.learn.list(query));
    show(call, value, (records) => (records.length === 0 ? ['Nothing is recorded.'] : records.flatMap(render)));
  },
});

export const clearCommand = defineAclCommand({
  usage: `
Usage: {program} acl learn clear [options] TOKEN

  Deletes the record of a token and ends its learning mode.

  TOKEN is an accessor ID, a unique prefix of one, "self" or "anonymous".
`,
  flags: {},
  maxArguments: 1,
  run: (call) => changeRecord(call, 'clear', 'Error deleting the record', (id) => `The record of token "${id}" was deleted`),
});

function render({ AccessorID, Description, Learning, Truncated, MissingRules }: AclLearning): string[] {
  const missing = MissingRules.split('\n').filter((line) => line !== '');
  return section(AccessorID, [
    ...fieldLines([
      ['Description', Description],
      ['Learning', Learning],
      ['Truncated', Truncated || undefined],
    ]),
    ...(missing.length === 0 ? ['No rule is missing.'] : section('Missing rules', missing)),
  ]);
}

async function changeRecord(call: AclCall, verb: 'start' | 'stop' | 'clear', failure: string, done: (id: string) => string): Promise<void> {
  const id = await resolveTokenArgument(call, call.args[0]);
  await withErrorPrefix(failure, () => call.client().acl.learn[verb](id));
  print(call.io, done(id));
}
