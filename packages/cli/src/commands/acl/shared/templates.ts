import { InputError, parseInput, schema } from '@lictor/protocol/internal';
import type { TemplatedPolicy, TemplateVariables } from '@lictor/sdk';
import { CommandFailure, type Invocation } from '../../../framework/command.ts';
import { loadTextFile } from '../../../framework/data-source.ts';
import { decodeInput } from '../../../framework/decode-input.ts';
import { listFlag, stringFlag } from '../../../framework/flags.ts';
import type { Io } from '../../../framework/io.ts';

const { list, object, record, string } = schema;
const templateFile = object({ TemplatedPolicy: list(record(list(object({ name: string() })))) });

export const variableFlags = { var: listFlag('Set a variable of the templated policy, such as name:web.', 'variable:value') };

export const templateFlags = {
  ...variableFlags,
  'templated-policy': stringFlag('Grant the templated policy with this name.'),
  'templated-policy-file': stringFlag('Grant the templated policies of this HCL or JSON file.'),
};

export const templateUpdateFlags = {
  ...variableFlags,
  'append-templated-policy': stringFlag('Add the templated policy with this name.'),
  'append-templated-policy-file': stringFlag('Add the templated policies of this HCL or JSON file.'),
  'replace-templated-policy': stringFlag('Replace all templated policies with the one of this name.'),
  'replace-templated-policy-file': stringFlag('Replace all templated policies with those of this HCL or JSON file.'),
};

/** Returns the templated policy `name` with the variables of -var, and those in `file`. Both `name` and `file` may be empty. */
export async function loadTemplates(
  { flags, io }: Invocation<typeof variableFlags>,
  name: string,
  file: string,
): Promise<TemplatedPolicy[]> {
  const variables = readVariables(flags.var.map(splitVariable));
  if (name === '' && variables !== undefined) throw new CommandFailure('-var needs the name of a templated policy');
  return [
    ...(name === '' ? [] : [{ TemplateName: name, ...(variables && { TemplateVariables: variables }) }]),
    ...(file === '' ? [] : await loadTemplateFile(file, io)),
  ];
}

/** Returns the templated policies that a token or role has after the flags of `templateUpdateFlags` are applied. */
export async function updatedTemplates(
  call: Invocation<typeof templateUpdateFlags>,
  current: readonly TemplatedPolicy[] = [],
): Promise<TemplatedPolicy[]> {
  const has = (mode: string): boolean => call.given.has(`${mode}-templated-policy`) || call.given.has(`${mode}-templated-policy-file`);
  if (has('append') && has('replace'))
    throw new CommandFailure('Cannot combine the use of -append-templated-policy flags with -replace-templated-policy');
  const mode = has('replace') ? 'replace' : 'append';
  const loaded = await loadTemplates(call, call.flags[`${mode}-templated-policy`], call.flags[`${mode}-templated-policy-file`]);
  return mode === 'replace' ? loaded : [...current, ...loaded];
}

/** Returns the variables of a template, or undefined when none is given. @throws CommandFailure for an unknown variable */
export function readVariables(pairs: readonly (readonly [string, string])[]): TemplateVariables | undefined {
  const unknown = pairs.find(([key]) => key.toLowerCase() !== 'name');
  if (unknown !== undefined)
    throw new CommandFailure(`Unknown variable ${JSON.stringify(unknown[0])}: templated policies have only "name"`);
  const name = pairs.at(-1)?.[1];
  return name === undefined ? undefined : { name };
}

function splitVariable(text: string): [string, string] {
  const [key = '', value, ...rest] = text.split(':');
  if (value === undefined || rest.length > 0)
    throw new CommandFailure(`malformed -var argument: ${JSON.stringify(text)}, expecting VariableName:Value`);
  return [key, value];
}

async function loadTemplateFile(path: string, io: Io): Promise<TemplatedPolicy[]> {
  const { text, name: file } = await loadTextFile(path, io);
  const blocks = decodeInput(templateFile, parseInput(text, file, 'hcl'), io).TemplatedPolicy;
  const policies = blocks
    .flatMap((block) => Object.entries(block))
    .flatMap(([TemplateName, uses]) => uses.map(({ name }) => ({ TemplateName, ...(name !== '' && { TemplateVariables: { name } }) })));
  if (policies.length === 0) throw new InputError('expected a block such as TemplatedPolicy "builtin/service" { Name = "web" }', { file });
  return policies;
}
