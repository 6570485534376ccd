import type { AclLearning } from '@lictor/protocol/internal';
import { withErrorPrefix } from '../../../framework/command.ts';
import { defineAclCommand } from '../shared/command.ts';
import { fieldLines, formatFlags, section, show } from '../shared/output.ts';

export const command = defineAclCommand({
  synopsis: 'List the recorded tokens and the rules that they lack',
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
