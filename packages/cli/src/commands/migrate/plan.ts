import { resolve } from 'node:path';
import { agentEnvironment } from '@lictor/agent/internal';
import { escapeUnprintable, printable } from '@lictor/base';
import { assessFiles, assessInventory, type PlanFinding, readInventory, VERDICTS } from '@lictor/migrate';
import { CommandFailure, defineCommand, EXIT, withErrorPrefix } from '../../framework/command.ts';
import { stringFlag } from '../../framework/flags.ts';
import { print } from '../../framework/io.ts';
import { connectToConsul, consulFlags } from './consul-flags.ts';

const HEADINGS = { blocks: 'Blocks the move', differs: 'Differs', carries: 'Carries over' } as const;

export const command = defineCommand({
  usage: `
Usage: {program} migrate plan -consul-http-addr ADDRESS [options] [PATH...]

  Reads a running Consul, and reports what carries over to Lictor, what differs,
  and what to do about it. Each PATH is the configuration of one agent: a file,
  a folder, or several of them with commas between. It changes nothing, and
  exits with 2 if something blocks the move.

      $ {program} migrate plan -consul-http-addr 10.0.0.1:8500 server.d client.d

  The JSON has CanMove, and Findings with Verdict (blocks, differs or carries),
  Subject, Fact and Remedy. See docs/guides/migration.md.
`,
  flags: { ...consulFlags, format: stringFlag("Print the report as 'pretty' or 'json'.", 'pretty', 'format') },
  run: async ({ flags, args, io }) => {
    if (flags.format !== 'pretty' && flags.format !== 'json') throw new CommandFailure("-format must be either 'pretty' or 'json'");
    await using consul = connectToConsul(flags, io);
    const inventory = await withErrorPrefix('Error reading Consul', () => readInventory(consul));
    const agents = args.map((paths) => paths.split(',').map((path) => resolve(io.cwd, path)));
    const found = [...assessInventory(inventory), ...agents.flatMap((paths) => assessFiles(paths, inventory.settings, agentEnvironment))];
    const Findings = VERDICTS.flatMap((verdict) => found.filter(({ Verdict }) => Verdict === verdict));
    const CanMove = Findings.every(({ Verdict }) => Verdict !== 'blocks');
    print(
      io,
      flags.format === 'json' ? escapeUnprintable(JSON.stringify({ CanMove, Findings }, undefined, 2)) : formatReport(Findings, CanMove),
    );
    return CanMove ? EXIT.ok : EXIT.other;
  },
});

function formatReport(findings: readonly PlanFinding[], canMove: boolean): string {
  const sections = Array.from(
    Map.groupBy(findings, ({ Verdict }) => Verdict),
    ([verdict, group]) => {
      const lines = group.flatMap(({ Subject, Fact, Remedy }) => [
        `  ${Subject}: ${printable(Fact)}`,
        ...(Remedy ? [`    -> ${Remedy}`] : []),
      ]);
      return [`${HEADINGS[verdict]}:`, ...lines].join('\n');
    },
  );
  return [...sections, canMove ? 'Nothing blocks the move.' : 'Mend what blocks the move, and run this again.'].join('\n\n');
}
