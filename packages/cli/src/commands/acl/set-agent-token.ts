import type { AgentTokenKind } from '@lictor/sdk';
import { CommandFailure, withErrorPrefix } from '../../framework/command.ts';
import { print } from '../../framework/io.ts';
import { defineAclCommand, loadSecret } from './shared/command.ts';

/** The agent's tokens by their TYPE argument. `master` is the old name of `recovery`. */
const KINDS = new Map<string, AgentTokenKind>([
  ['agent', 'agent'],
  ['default', 'default'],
  ['dns', 'dns'],
  ['config_file_service_registration', 'config_file_service_registration'],
  ['replication', 'replication'],
  ['recovery', 'agent_recovery'],
  ['master', 'agent_recovery'],
]);

export const command = defineAclCommand({
  usage: `
Usage: {program} acl set-agent-token [options] TYPE TOKEN

  Sets a token of one agent. TYPE is agent (for its node), default (for
  requests without a token), dns, config_file_service_registration,
  replication or recovery. TOKEN is the secret, @FILE, or - for standard
  input; an empty argument removes the token.

  The agent forgets the token at its restart, unless
  acl.enable_token_persistence is set.

      $ {program} acl set-agent-token dns @dns.token
`,
  flags: {},
  maxArguments: 2,
  run: async ({ args, io, client }) => {
    const [type, token] = args;
    if (type === undefined) throw new CommandFailure('Error! Missing TYPE and TOKEN arguments');
    const kind = KINDS.get(type);
    // The error does not quote TYPE, because it is the secret when the user has swapped the arguments.
    if (kind === undefined) throw new CommandFailure(`Unknown token type: expected one of ${[...KINDS.keys()].join(', ')}`);
    if (token === undefined) throw new CommandFailure('Error! Missing TOKEN argument');
    const secret = await loadSecret(token, io);
    await withErrorPrefix(`Failed to set ACL token "${type}"`, () => client().agent.setToken(kind, secret));
    print(io, `ACL token "${type}" set successfully`);
  },
});
