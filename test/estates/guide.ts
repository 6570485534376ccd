/** Follows a guide for another program as its reader does, in a terminal that has the programs of scripts/fetch-programs.sh. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { type Block, blocksOf, canPaste, linesOf, matcherOf, type Sandbox, Shell } from '../support/paste.ts';
import { ROOT } from '../support/process.ts';
import { ENVOY } from '../traffic/support/mesh.ts';

const PROGRAMS = process.env['LICTOR_PROGRAMS'] ?? join(ROOT, 'node_modules/.cache/programs');
/** The shell's reports about its jobs. */
const SHELL_LINE = /^(?:\[\d+\]|\(wd now: )/;

/**
 * No program may take an address or a token from the machine, or call its maker. Terraform installs its provider from the fetched folder,
 * and asks no registry.
 */
const ENVIRONMENT = `unset $(compgen -e | grep -iE '^(CONSUL|NOMAD|VAULT|TRAEFIK|TF)_|_proxy$')
export HOME=$PWD TMPDIR=$PWD CHECKPOINT_DISABLE=1 TF_CLI_ARGS_init='-plugin-dir=${PROGRAMS}/plugins'
export PATH='${[join(PROGRAMS, 'bin'), dirname(process.execPath), ...(ENVOY === undefined ? [] : [dirname(ENVOY)])].join(':')}':$PATH
`;

/** These commands only confirm a step, which the pages do not show. Their errors still fail the block. */
const CONFIRMS = /\b(?:lictor acl policy create|nomad job (?:run|stop)|vault operator unseal) /g;
/** A reader pastes the next block when a server has started. The test waits for that after the line that starts it. */
const READINESS: readonly (readonly [start: RegExp, probe: string])[] = [
  [/lictor agent .*&$/m, 'lictor acl token read -self >/dev/null 2>&1'],
  [/nomad agent .*&$/m, 'nomad node status 2>/dev/null | grep -q ready'],
  [/vault server .*&$/m, 'curl -so /dev/null 127.0.0.1:$port/v1/sys/health'],
];

type Program = 'nomad' | 'terraform' | 'traefik' | 'vault';

/** Whether this machine can follow the program's guide. In CI a missing requirement is an error. */
export function canFollow(program: Program, ...tools: readonly string[]): boolean {
  return canPaste(join(PROGRAMS, 'bin', program), 'curl', 'jq', 'ps', ...tools);
}

/** A guide and the terminal into which it is pasted. Each block is pasted once, and must print what the page shows below it, or nothing. */
export class Guide {
  readonly #shell: Shell;
  /** The blocks that have not been pasted yet. */
  readonly #blocks: Block[];

  private constructor(shell: Shell, blocks: Block[]) {
    this.#shell = shell;
    this.#blocks = blocks;
  }

  /** Opens the guide, and checks that it names the version of the program that is here. */
  static async open(program: Program, { folder, enter }: Sandbox): Promise<Guide> {
    const page = `docs/guides/${program}.md`;
    const guide = new Guide(new Shell(folder, enter), blocksOf(page).map(unattended));
    // A new terminal still echoes what is typed, so the output of this first block is not compared.
    await guide.#paste(ENVIRONMENT);
    const version = /\d+\.\d+\.\d+/.exec((await guide.#paste(`${program} version\n`)).join('\n'))?.[0];
    expect(/tested with \w+ (\d+\.\d+\.\d+)/.exec(readFileSync(join(ROOT, page), 'utf8'))?.[1], `the version in ${page}`).toBe(version);
    return guide;
  }

  /** Pastes the next blocks, and stops before the one that contains `text`. */
  async followUntil(text: string): Promise<void> {
    const count = this.#blocks.findIndex(({ commands }) => commands.includes(text));
    expect(count, `the position of the block with ${text}`).toBeGreaterThanOrEqual(0);
    for (const { commands, output } of this.#blocks.splice(0, count)) await this.run(commands, output);
  }

  /** Pastes the remaining blocks, which must stop all that the guide has started. The page's policies must have allowed every request. */
  async finish(): Promise<void> {
    for (const { commands, output } of this.#blocks.splice(0)) await this.run(commands, output);
    await this.run(`grep 'lacks permission' lictor.log\n`);
    // The sandbox has its own process ids. `cat` keeps it open, and does not reap the processes that have ended (state Z).
    await this.run(`while ps -eo stat=,comm= | grep -qvE '^Z| (bash|cat|ps|grep)$'; do sleep 0.2; done\n`);
  }

  /** Pastes commands, and compares what they print. Tests use it for what a page states without a block. */
  async run(commands: string, output = ''): Promise<void> {
    expect(await this.#paste(commands), commands).toEqual(linesOf(output).map(matcherOf));
  }

  async #paste(commands: string): Promise<string[]> {
    const shown = await this.#shell.paste(commands, () => true, true);
    return linesOf(shown).filter((line) => !SHELL_LINE.test(line));
  }
}

/** Adds to a block what its reader does without a command: waiting for servers, and passing over confirmations. */
function unattended(block: Block): Block {
  let commands = block.commands.replaceAll(CONFIRMS, '$&>/dev/null ');
  for (const [start, probe] of READINESS) commands = commands.replace(start, (line) => `${line}\nuntil ${probe}; do sleep 0.5; done`);
  return { ...block, commands };
}
