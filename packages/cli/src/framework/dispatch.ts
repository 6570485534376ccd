import { closestTo, NO_RESOURCE_API } from '@lictor/protocol/internal';
import { type Command, EXIT } from './command.ts';
import { type Io, print, printError } from './io.ts';
import { childrenOf, type CommandTable, findCommand } from './table.ts';

const HELP_FLAGS = new Set(['-h', '-help', '--help']);
const VERSION_FLAGS = new Set(['-v', '-version', '--version']);

/** The decision about a command line: run `command` with `args`, or end with an exit code. */
export type Dispatch =
  | { readonly kind: 'run'; readonly command: Command; readonly args: readonly string[] }
  | { readonly kind: 'done'; readonly exitCode: number };

/**
 * Finds the command, or handles the command line itself, as Consul 1.21 does: it prints help when a help flag precedes `--`, the listing
 * with exit code 127 for an unknown command, and a group's help with exit code 1.
 */
export async function dispatch(table: CommandTable, argv: readonly string[], io: Io): Promise<Dispatch> {
  const beforeDashes = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  const wantsHelp = beforeDashes.some((argument) => HELP_FLAGS.has(argument));
  const first = argv[0] ?? '';
  if (first === 'help') return dispatch(table, [...argv.slice(1), '--help'], io);
  if (VERSION_FLAGS.has(first)) return dispatch(table, ['version'], io);
  if (first === 'resource') {
    printError(io, `There is no command "resource". ${NO_RESOURCE_API}`);
    return { kind: 'done', exitCode: EXIT.unknownCommand };
  }
  const words = argv.filter((argument) => !HELP_FLAGS.has(argument));
  const match = findCommand(table, wantsHelp && HELP_FLAGS.has(first) ? words : argv);
  if (match === undefined) {
    const listing = formatListing(table, io.program);
    if (wantsHelp && (words[0] ?? '').trim() === '') {
      print(io, listing);
      return { kind: 'done', exitCode: EXIT.ok };
    }
    if (first.startsWith('-'))
      printError(
        io,
        'Invalid flags before the subcommand. If these flags are for\nthe subcommand, please put them after the subcommand.\n',
      );
    printError(io, listing);
    if (!first.startsWith('-')) printSuggestion(io, first, childrenOf(table, ''));
    return { kind: 'done', exitCode: first.startsWith('-') ? EXIT.failure : EXIT.unknownCommand };
  }
  const { command } = await match.entry.load();
  const children = childrenOf(table, match.name);
  if (wantsHelp || children.length > 0) {
    const help = command.help(io.program) + (children.length > 0 ? `\n\n${formatChildren('Subcommands:', children)}` : '');
    // `connect envoy` can run although it has a subcommand; only commands with `isGroup` cannot.
    if (wantsHelp) {
      print(io, help);
      return { kind: 'done', exitCode: EXIT.ok };
    }
    if (match.args[0] === 'help') return dispatch(table, [...match.name.split(' '), ...match.args.slice(1), '--help'], io);
    if (command.isGroup) {
      printError(io, help);
      printSuggestion(io, match.args[0], children);
      return { kind: 'done', exitCode: EXIT.failure };
    }
  }
  return { kind: 'run', command, args: match.args };
}

/** The usage with a list of all commands. */
export function formatListing(table: CommandTable, program: string): string {
  return `Usage: ${program} [--version] [--help] <command> [<args>]\n\n${formatChildren('Available commands are:', childrenOf(table, ''))}`;
}

/** Prints a spelling hint below the listing, where users see it. */
function printSuggestion(io: Io, word: string | undefined, children: readonly (readonly [string, string])[]): void {
  if (word === undefined || word === '' || word.startsWith('-')) return;
  const quoted = JSON.stringify(word);
  const meant = closestTo(
    word,
    children.map(([name]) => name),
  );
  printError(io, `\nThere is no command ${quoted}.${meant === undefined ? '' : ` Did you mean ${JSON.stringify(meant)}?`}`);
}

function formatChildren(title: string, children: readonly (readonly [string, string])[]): string {
  const width = Math.max(0, ...children.map(([name]) => name.length));
  return [title, ...children.map(([name, synopsis]) => `    ${name.padEnd(width)}    ${synopsis}`)].join('\n');
}
