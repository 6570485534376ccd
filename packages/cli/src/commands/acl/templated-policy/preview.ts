import { CommandFailure, withErrorPrefix } from '../../../framework/command.ts';
import { stringFlag } from '../../../framework/flag-types.ts';
import { renderPolicy } from '../policy/render.ts';
import { defineAclCommand } from '../shared/command.ts';
import { formatFlags, show } from '../shared/output.ts';
import { loadTemplates, variableFlags } from '../shared/templates.ts';

export const command = defineAclCommand({
  synopsis: 'Show the rules that a template gives',
  usage: `
Usage: {program} acl templated-policy preview [options]

  Shows the policy that a template stands for with the given variables.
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
