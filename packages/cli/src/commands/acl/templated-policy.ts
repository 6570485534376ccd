import type { ApiPolicyTemplate } from '@lictor/sdk';
import { CommandFailure, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag, stringFlag } from '../../framework/flags.ts';
import { renderPolicy } from './policy.ts';
import { defineAclCommand, requireFlags } from './shared/command.ts';
import { formatFlags, show } from './shared/output.ts';
import { loadTemplates, variableFlags } from './shared/templates.ts';

export const listCommand = defineAclCommand({
  usage: `
Usage: {program} acl templated-policy list [options]

  Lists the names of the templates.
`,
  flags: formatFlags,
  run: async (call) => {
    const { client, query } = call;
    const { value } = await withErrorPrefix('Failed to retrieve the templated policies list', () => client().acl.templates(query));
    show(call, value, (templates) => [...Object.keys(templates).sort(), '']);
  },
});

export const readCommand = defineAclCommand({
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

export const previewCommand = defineAclCommand({
  usage: `
Usage: {program} acl templated-policy preview [options]

  Shows the policy that a template expands to with the given variables.
  Nothing is stored.

      $ {program} acl templated-policy preview -name builtin/service -var name:web
`,
  flags: {
    ...formatFlags,
    ...variableFlags,
    name: stringFlag('Select the template by its name.'),
    file: stringFlag('Read the name and the variables from this HCL or JSON file.'),
  },
  run: async (call) => {
    const { flags, client } = call;
    const [first, ...others] = await loadTemplates(call, flags.name, flags.file);
    if (first === undefined) throw new CommandFailure('Cannot preview a templated policy without specifying -name or -file');
    if (others.length > 0) throw new CommandFailure('Can only preview a single templated policy at a time.');
    const policy = await withErrorPrefix('Failed to generate the templated policy preview', () =>
      client().acl.previewTemplate(first.TemplateName, first.TemplateVariables),
    );
    show(call, policy, renderPolicy);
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
