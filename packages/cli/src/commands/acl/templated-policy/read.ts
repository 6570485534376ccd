import type { ApiPolicyTemplate } from '@lictor/sdk';
import { withErrorPrefix } from '../../../framework/command.ts';
import { booleanFlag, stringFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand, requireFlags } from '../shared/command.ts';
import { formatFlags, show } from '../shared/output.ts';

export const command = defineAclCommand({
  synopsis: 'Show a policy template',
  usage: `
Usage: {program} acl templated-policy read [options]

  Shows the purpose and the variables of a template.

      $ {program} acl templated-policy read -name builtin/service
`,
  flags: {
    ...formatFlags,
    name: stringFlag('Select the template by its name. Required.'),
    meta: booleanFlag('Also show the schema of the variables and the text of the template.'),
  },
  run: async (call) => {
    const { flags, io, client, query } = call;
    requireFlags(flags, 'name');
    const { value } = await withErrorPrefix(`Error reading templated policy "${flags.name}"`, () =>
      client().acl.template(flags.name, query),
    );
    show(call, value, (template, showsMeta) => render(template, showsMeta, io.program));
  },
});

function render({ TemplateName, Description, Schema, Template }: ApiPolicyTemplate, showsMeta: boolean, program: string): string[] {
  const hasName = Schema !== '';
  return [
    `Name:            ${TemplateName}`,
    `Description:     ${Description}`,
    hasName ? 'Input variables:\n\tName: String - Required - The name that the rules apply to.' : 'Input variables: None',
    'Example usage:',
    `\t${program} acl token create -templated-policy ${TemplateName}${hasName ? ' -var name:api' : ''}`,
    ...(showsMeta && hasName ? ['Schema:', Schema, ''] : []),
    ...(showsMeta ? ['Raw Template:', Template] : []),
    '',
  ];
}
