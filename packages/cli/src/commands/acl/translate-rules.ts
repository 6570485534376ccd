import { translateLegacyRules } from '@lictor/mesh/internal';
import { Secret } from '@lictor/protocol/internal';
import { CommandFailure, withErrorPrefix } from '../../framework/command.ts';
import { loadTextArgument } from '../../framework/data-source.ts';
import { booleanFlag } from '../../framework/flags.ts';
import { print } from '../../framework/io.ts';
import { type AclCall, defineAclCommand } from './shared/command.ts';
import { resolveId } from './shared/ids.ts';

export const command = defineAclCommand({
  usage: `
Usage: {program} acl translate-rules [options] RULES

  Converts legacy rules, in which every name is a prefix, to the current
  syntax. RULES is the text, @FILE, or - for standard input. Only the two
  flags need an agent: one of an old Consul that still has legacy tokens.

      $ {program} acl translate-rules @legacy.hcl
`,
  flags: {
    'token-accessor': booleanFlag('Treat RULES as the accessor ID of a legacy token, and convert its rules.'),
    'token-secret': booleanFlag('Treat RULES as the secret of a legacy token, and convert its rules.'),
  },
  maxArguments: 1,
  run: async (call) => {
    const { flags, args, io } = call;
    const [rules] = args;
    if (rules === undefined) throw new CommandFailure('Error! Missing RULES argument');
    if (flags['token-accessor'] && flags['token-secret']) throw new CommandFailure('Cannot use both -token-accessor and -token-secret');
    const { text, name } = await loadTextArgument(rules, io);
    const isToken = flags['token-accessor'] || flags['token-secret'];
    print(io, isToken ? await translateToken(call, text.trim(), flags['token-secret']) : translateLegacyRules(text, name));
  },
});

function translateToken(call: AclCall, token: string, isSecret: boolean): Promise<string> {
  return withErrorPrefix('Error translating the rules of the token', async () => {
    const { acl } = call.client();
    const id = isSecret ? (await acl.tokens.self({ token: new Secret(token) })).value.AccessorID : await resolveId(call, 'token', token);
    return acl.translateToken(id, call.query);
  });
}
