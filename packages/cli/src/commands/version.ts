import { API_VERSION, LICTOR_VERSION } from '@lictor/protocol/internal';
import { CommandFailure, defineCommand } from '../framework/command.ts';
import { formatFlag } from '../framework/flags.ts';
import { print } from '../framework/io.ts';

/** Serf's protocol versions; the default is 2, as in Consul 1.21. */
const RPC = { Default: 2, Min: 2, Max: 3 } as const;
/** The date that Consul's development builds print. A real date would make builds irreproducible. */
const BUILD_DATE = '1970-01-01T00:00:01Z';

export const command = defineCommand({
  usage: `
Usage: {program} version [options]

  Prints the version of Consul's API that Lictor supports, in Consul's output
  format for scripts, and then Lictor's own version.
`,
  flags: { format: formatFlag },
  takesNoArguments: true,
  run: async ({ flags, io }) => {
    if (flags.format !== 'pretty' && flags.format !== 'json') throw new CommandFailure(`Unknown format: ${flags.format}`);
    print(io, flags.format === 'json' ? formatJson() : formatPretty());
  },
});

/**
 * The version in Consul's form, which ends with an additional newline. Lictor's own version stands last, because scripts read the first
 * line.
 */
function formatPretty(): string {
  const supplement = ` (agent will automatically use protocol >${RPC.Default} when speaking to compatible agents)`;
  return [
    `Consul v${API_VERSION}`,
    `Build Date ${BUILD_DATE}`,
    `Protocol ${RPC.Default} spoken by default, understands ${RPC.Min} to ${RPC.Max}${supplement}`,
    `Lictor v${LICTOR_VERSION}`,
    '',
  ].join('\n');
}

function formatJson(): string {
  const info = { Version: API_VERSION, Revision: '', Prerelease: '', BuildDate: BUILD_DATE, RPC, Lictor: LICTOR_VERSION };
  return JSON.stringify(info, undefined, '   ');
}
