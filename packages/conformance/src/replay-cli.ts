import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { type Finished, LICTOR_COMMAND, run } from '@lictor/test-kit';
import { compareOutput, keysOnly, snapshotLabels } from './replay/compare-output.ts';
import { printReport, type RowResult } from './replay/deviations.ts';
import { readRecorded } from './replay/recorded.ts';

export const RECORDED_CLI = new URL('../testdata/observed/1.21/cli.jsonl', import.meta.url);
export const CLI_DEVIATIONS = new URL('../deviations/cli.json', import.meta.url);
/** The files that the recorded commands read, reconstructed from the commands' results. */
const INPUT_FILES = new URL('../testdata/cli/', import.meta.url);

/** One line of cli.jsonl. */
export interface RecordedCommand {
  readonly args: string;
  /** The exit code; null when the command was ended by `signal`. */
  readonly exit: number | null;
  readonly signal?: string;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CliReplayOptions {
  /** The program to run. With an interpreter, `leadingArgs` contains its script. */
  readonly program: string;
  readonly leadingArgs?: readonly string[];
  /** Address of a newly started `agent -dev -node=obs`. The last command makes it leave. */
  readonly httpAddress: string;
}

const TIMEOUT_MS = 30_000;
/** Commands whose output depends on the machine or the build, with the part that is compared. */
const VIEWS: ReadonlyMap<string, (text: string) => string> = new Map([
  ['info', keysOnly],
  ['snapshot inspect s.snap', snapshotLabels],
  ['snapshot inspect -format=json s.snap', snapshotLabels],
]);

/** `validate` looks for this machine's address, and its output depends on how many there are. These commands run but are not compared. */
const MACHINE_DEPENDENT: ReadonlySet<string> = new Set(['validate svc.json', 'validate svc.hcl']);

/** Runs the recorded commands in order and returns how their exit codes and outputs differ from Consul's. */
export async function replayCli({ program, leadingArgs = [], httpAddress }: CliReplayOptions): Promise<RowResult[]> {
  const cwd = mkdtempSync(join(tmpdir(), 'lictor-replay-'));
  cpSync(fileURLToPath(INPUT_FILES), cwd, { recursive: true });
  // `troubleshoot` would otherwise ask port 19000, at which a proxy of this machine may listen.
  const env = { CONSUL_HTTP_ADDR: httpAddress, ENVOY_ADMIN_ENDPOINT: httpAddress, SHELL: '/bin/sh' };
  try {
    const results: RowResult[] = [];
    for (const [row, recorded] of readRecorded<RecordedCommand>(RECORDED_CLI).entries()) {
      const args = recorded.args.split(' ').filter((argument) => argument !== '');
      const actual = await run(program, [...leadingArgs, ...args], { cwd, env, timeoutMs: TIMEOUT_MS });
      if (MACHINE_DEPENDENT.has(recorded.args)) continue;
      results.push({ row, group: args[0] ?? '', request: recorded.args, differences: compareCommand(recorded, actual) });
    }
    return results;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

function compareCommand(recorded: RecordedCommand, actual: Finished): string[] {
  const differences: string[] = [];
  if (actual.code !== recorded.exit) differences.push(`exit code: expected ${recorded.exit}, got ${actual.code}`);
  const view = VIEWS.get(recorded.args) ?? ((text: string): string => text);
  for (const stream of ['stdout', 'stderr'] as const) {
    const difference = compareOutput(view(recorded[stream]), view(actual[stream]));
    if (difference !== undefined) differences.push(`${stream}: ${difference}`);
  }
  return differences;
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      program: { type: 'string', default: LICTOR_COMMAND },
      address: { type: 'string', default: '127.0.0.1:8500' },
    },
  });
  const results = await replayCli({ program: resolve(values.program), httpAddress: values.address });
  printReport(results, CLI_DEVIATIONS);
}

if (import.meta.main) await main();
