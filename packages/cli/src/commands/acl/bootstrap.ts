import { CommandFailure, withErrorPrefix } from '../../framework/command.ts';
import { printError } from '../../framework/io.ts';
import { defineAclCommand, loadSecret } from './shared/command.ts';
import { formatFlags, show } from './shared/output.ts';
import { renderToken } from './token/render.ts';

export const command = defineAclCommand({
  usage: `
Usage: {program} acl bootstrap [options] [FILE]

  Creates the first token, which may do everything. This works once in a
  cluster. Its secret is random, or the UUID in FILE; - is standard input. The
  next steps are printed on standard error, except with -format=json.
`,
  flags: formatFlags,
  maxArguments: 1,
  run: async (call) => {
    const { flags, args, io, client } = call;
    const [file] = args;
    if (file !== undefined && /^[0-9a-f-]{36}$/i.test(file))
      throw new CommandFailure('The argument must name a file that holds the secret, or be - for standard input');
    const secret = file === undefined ? '' : await loadSecret(`@${file}`, io);
    const token = await withErrorPrefix('Failed ACL bootstrapping', () => client().acl.bootstrap(secret));
    show(call, token, renderToken);
    if (flags.format === 'pretty') printError(io, nextSteps(io.program));
  },
});

function nextSteps(program: string): string {
  return `This token may do everything. Keep its SecretID in a safe place. Next:

1. Use it in this shell:
     export CONSUL_HTTP_TOKEN=<SecretID>
2. Give each agent a token for its node, and one for DNS:
     ${program} acl token create -node-identity <node>:<datacenter>
     ${program} acl set-agent-token agent <its SecretID>
     ${program} acl token create -templated-policy builtin/dns
     ${program} acl set-agent-token dns <its SecretID>
3. Give each service a token for its registration and its sidecar:
     ${program} acl token create -service-identity <service>

"${program} acl learn" finds the rules that any other program needs.`;
}
