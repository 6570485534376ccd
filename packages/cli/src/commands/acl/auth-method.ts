import { formatDuration, parseInput } from '@lictor/protocol/internal';
import type { ApiAuthMethod, AuthMethodInput, AuthMethodSummary } from '@lictor/sdk';
import { stringifyJson } from '@lictor/sdk/internal';
import { CommandFailure, type Invocation, withErrorPrefix } from '../../framework/command.ts';
import { loadTextArgument } from '../../framework/data-source.ts';
import { durationFlag, stringFlag } from '../../framework/flags.ts';
import { print } from '../../framework/io.ts';
import { sortMaps } from '../../text/go-maps.ts';
import { defineAclCommand, noMergeFlag, requireFlags } from './shared/command.ts';
import { type Field, fieldLines, metaFields, outputFlags, section, show } from './shared/output.ts';

const authMethodFlags = {
  'display-name': stringFlag('Set the name that user interfaces show.'),
  description: stringFlag('Set the description of the auth method.'),
  'max-token-ttl': durationFlag('Set the TTL of tokens created by a login.'),
  'token-locality': stringFlag('Set where the tokens of logins are valid: local or global. A new method has local.'),
  config: stringFlag('Set the configuration of the type, in JSON or HCL: as text, as @FILE, or - for standard input.'),
  'kubernetes-host': stringFlag('Set the URL of the Kubernetes API server, instead of -config.'),
  'kubernetes-ca-cert': stringFlag('Set the CA of the Kubernetes API server, in PEM: as text or as @FILE.'),
  'kubernetes-service-account-jwt': stringFlag(
    'Set the token with which the servers ask Kubernetes to review logins: as text or as @FILE.',
  ),
};

const KUBERNETES_KEYS = [
  ['kubernetes-host', 'Host'],
  ['kubernetes-ca-cert', 'CACert'],
  ['kubernetes-service-account-jwt', 'ServiceAccountJWT'],
] as const;

type Call = Invocation<typeof authMethodFlags>;
type Base = Pick<AuthMethodInput, 'Name' | 'Type'> & Partial<AuthMethodInput>;

const LABEL_WIDTH = 15;

export const createCommand = defineAclCommand({
  usage: `
Usage: {program} acl auth-method create [options]

  Creates an auth method. Its logins succeed once a binding rule matches them.

      $ {program} acl auth-method create -name ci -type jwt -config @ci.json
`,
  flags: {
    ...outputFlags,
    ...authMethodFlags,
    name: stringFlag('Set the name of the auth method. Required.'),
    type: stringFlag('Set the type: kubernetes, jwt, oidc or aws-iam. Required.'),
  },
  run: async (call) => {
    const { flags, client } = call;
    requireFlags(flags, 'type', 'name');
    const input = await loadAuthMethod(call, { Name: flags.name, Type: flags.type });
    const created = await withErrorPrefix('Failed to create new auth method', () => client().acl.authMethods.create(input));
    show(call, created, renderAuthMethod);
  },
});

export const readCommand = defineAclCommand({
  usage: `
Usage: {program} acl auth-method read [options]

  Shows an auth method with its configuration. Its secrets are shown only to a
  token that may write ACLs.

      $ {program} acl auth-method read -name ci
`,
  flags: { ...outputFlags, name: stringFlag('Select the auth method by its name.') },
  run: async (call) => {
    const { flags, client, query } = call;
    requireFlags(flags, 'name');
    const { value } = await withErrorPrefix(`Error reading auth method "${flags.name}"`, () =>
      client().acl.authMethods.read(flags.name, query),
    );
    show(call, value, renderAuthMethod);
  },
});

export const listCommand = defineAclCommand({
  usage: `
Usage: {program} acl auth-method list [options]

  Lists the auth methods, without their configuration.
`,
  flags: outputFlags,
  run: async (call) => {
    const { client, query } = call;
    const { value } = await withErrorPrefix('Failed to retrieve the auth method list', () => client().acl.authMethods.list(query));
    show(call, value, renderAuthMethodList);
  },
});

export const updateCommand = defineAclCommand({
  usage: `
Usage: {program} acl auth-method update [options]

  Changes the given fields of an auth method and keeps the others. -config
  replaces the whole configuration. The name and the type cannot change.

      $ {program} acl auth-method update -name ci -max-token-ttl 1h
`,
  flags: { ...outputFlags, ...authMethodFlags, ...noMergeFlag, name: stringFlag('Select the auth method by its name.') },
  run: async (call) => {
    const { flags, client } = call;
    requireFlags(flags, 'name');
    const { value: current } = await withErrorPrefix('Error when retrieving current auth method', () =>
      client().acl.authMethods.read(flags.name),
    );
    const input = await loadAuthMethod(call, flags['no-merge'] ? { Name: current.Name, Type: current.Type } : current);
    const updated = await withErrorPrefix(`Error updating auth method "${flags.name}"`, () =>
      client().acl.authMethods.update(flags.name, input),
    );
    show(call, updated, renderAuthMethod);
  },
});

export const deleteCommand = defineAclCommand({
  usage: `
Usage: {program} acl auth-method delete [options]

  Deletes an auth method with its binding rules and the tokens of its logins.

      $ {program} acl auth-method delete -name ci
`,
  flags: { name: stringFlag('Select the auth method by its name.') },
  run: async ({ flags, io, client }) => {
    requireFlags(flags, 'name');
    await withErrorPrefix(`Error deleting auth method "${flags.name}"`, () => client().acl.authMethods.delete(flags.name));
    print(io, `Auth method "${flags.name}" deleted successfully`);
  },
});

/** Returns `base` with the fields that the given flags set. */
async function loadAuthMethod(call: Call, base: Base): Promise<AuthMethodInput> {
  const { flags, given } = call;
  return {
    ...base,
    ...(given.has('display-name') && { DisplayName: flags['display-name'] }),
    ...(given.has('description') && { Description: flags.description }),
    ...(given.has('max-token-ttl') && { MaxTokenTTL: formatDuration(flags['max-token-ttl']) }),
    ...(given.has('token-locality') && { TokenLocality: flags['token-locality'] }),
    Config: await loadConfig(call, base),
  };
}

async function loadConfig({ flags, io }: Call, { Type, Config }: Base): Promise<AuthMethodInput['Config']> {
  const used = KUBERNETES_KEYS.filter(([flag]) => flags[flag] !== '');
  if (flags.config !== '') {
    if (used.length > 0) throw new CommandFailure("Cannot use command line arguments with '-config' flag");
    const { text, name } = await loadTextArgument(flags.config, io);
    return parseInput(text, name, 'hcl').plain;
  }
  if (Type !== 'kubernetes' && used.length > 0)
    throw new CommandFailure('The -kubernetes flags need an auth method of the type kubernetes');
  if (Type === 'kubernetes' && Config === undefined) requireFlags(flags, ...KUBERNETES_KEYS.map(([flag]) => flag));
  const config = { ...Config };
  for (const [flag, key] of used) {
    const { text } = await loadTextArgument(flags[flag], io);
    if (text.trim() === '') throw new CommandFailure(`Invalid '-${flag}' value: it is empty`);
    config[key] = key === 'CACert' ? text : text.trim();
  }
  return config;
}

function renderAuthMethod(method: ApiAuthMethod, showsMeta: boolean): string[] {
  const fields: Field[] = [
    ['Name', method.Name],
    ...summary(method),
    ['MaxTokenTTL', method.MaxTokenTTL || undefined],
    ['TokenLocality', method.TokenLocality || undefined],
    ...metaFields(method, showsMeta),
  ];
  return [...fieldLines(fields, LABEL_WIDTH), 'Config:', stringifyJson(sortMaps(method.Config, true), '  ')];
}

function renderAuthMethodList(methods: readonly AuthMethodSummary[], showsMeta: boolean): string[] {
  return [...methods.flatMap((method) => section(method.Name, fieldLines([...summary(method), ...metaFields(method, showsMeta)]))), ''];
}

function summary({ Type, DisplayName, Description = '' }: AuthMethodSummary): Field[] {
  return [
    ['Type', Type],
    ['DisplayName', DisplayName || undefined],
    ['Description', Description],
  ];
}
