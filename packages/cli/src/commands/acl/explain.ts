import { hasNames } from '@lictor/mesh/internal';
import { ACL_RESOURCES, type AclExplanation } from '@lictor/protocol/internal';
import { CommandFailure, withErrorPrefix } from '../../framework/command.ts';
import { defineAclCommand } from './shared/command.ts';
import { resolveTokenArgument } from './shared/ids.ts';
import { type Field, fieldLines, formatFlags, section, show } from './shared/output.ts';

export const command = defineAclCommand({
  usage: `
Usage: {program} acl explain [options] TOKEN RESOURCE [NAME]

  Shows what a token may do with one object, which rule decides that, and the
  rule that would grant more.

  TOKEN is an accessor ID, a unique prefix of one, "self" or "anonymous".
  RESOURCE is agent, event, intention, key, node, query, service or session
  with a NAME, or acl, keyring, mesh, operator or peering without one.

      $ {program} acl explain self key web/color
      $ {program} acl explain 6a1253d2 operator
`,
  flags: formatFlags,
  maxArguments: 3,
  run: async (call) => {
    const { args, client, query } = call;
    const [token, word, name] = args;
    const resource = ACL_RESOURCES.find((each) => each === word);
    if (resource === undefined)
      throw new CommandFailure(`Expected TOKEN RESOURCE [NAME], where RESOURCE is one of ${ACL_RESOURCES.join(', ')}`);
    if (hasNames(resource) && name === undefined) throw new CommandFailure(`The resource ${resource} needs a NAME`);
    if (!hasNames(resource) && name) throw new CommandFailure(`The resource ${resource} has no names`);
    const options = token === 'self' ? query : { ...query, accessorId: await resolveTokenArgument(call, token) };
    const { value } = await withErrorPrefix('Error explaining the access', () => client().acl.explain(resource, name, options));
    show(call, value, render);
  },
});

function render({ AccessorID, Resource, Segment, Decisions, Reason, Rules }: AclExplanation): string[] {
  const rules = Rules.map(({ Rule, Origin, Decides }) => `${Decides ? '*' : ' '} ${Rule} from ${Origin}`);
  const decisions = Decisions.map(
    ({ Access, Allow, Grant }): Field => [Access, Allow ? 'allowed' : `denied${Grant && `; to allow it, add ${Grant}`}`],
  );
  return [
    ...fieldLines([
      ['AccessorID', AccessorID],
      ['Resource', hasNames(Resource) ? `${Resource} ${JSON.stringify(Segment)}` : Resource],
      ['Reason', Reason],
    ]),
    ...section('Access', fieldLines(decisions, 'write: '.length)),
    ...section('Matching rules (* decides)', rules),
  ];
}
