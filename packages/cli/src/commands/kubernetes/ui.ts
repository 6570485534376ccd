import { once } from 'node:events';
import { openBrowser } from '../../framework/browser.ts';
import { CommandFailure, defineCommand } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { booleanFlag, integerFlag } from '../../framework/flag-types.ts';
import { print } from '../../framework/io.ts';
import { openRemote, remoteFlags } from './remote.ts';

export const command = defineCommand({
  synopsis: 'Open the web UI of the release in a cluster',
  usage: `
Usage: {program} kubernetes ui [options]

  Forwards a port of this machine to the servers of the Helm release, and opens
  the UI in the browser. The port also has the HTTP API, and adds no token to
  its requests. The command runs until it is interrupted.
`,
  flags: {
    ...remoteFlags,
    port: integerFlag('Listen at this port of 127.0.0.1, or at any with 0. Default: 8500.', 8500),
    'no-browser': booleanFlag('Only print the address.'),
  },
  handlesSignals: true,
  run: async ({ flags, args, io }) => {
    if (args.length > 0) throw new CommandFailure(`Too many arguments (expected 0, got ${args.length})`);
    using release = await openRemote(flags, io, flags.port);
    const url = new URL('/ui/', release.url);
    print(io, `The UI is at ${url.href} until you press Ctrl-C.`);
    if (release.tokenCommand !== '') print(io, `This prints a token to log in with:\n  ${release.tokenCommand}`);
    if (!flags['no-browser']) openBrowser(url, io);
    if (!io.signal.aborted) await once(io.signal, 'abort');
    return EXIT.ok;
  },
});
