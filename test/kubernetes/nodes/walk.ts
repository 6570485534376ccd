import { expect } from 'vitest';
import { type Block, blocksOf, linesOf, matcherOf } from '../../support/paste.ts';
import { TestProcess, until } from '../../support/process.ts';
import type { KubernetesCluster } from '../support/cluster.ts';

const BLOCK_TIMEOUT_MS = 400_000;
/** A block that only calls an application or reads the API is repeated until the mesh has caught up, as its reader would repeat it. */
const ONLY_LOOKS = /^(?:kubectl -n shop exec|curl) [^\n]*\n$/;
/** These commands only confirm a step, which the page does not show. Their errors still fail the block. */
const CONFIRMS = /\b(?:helm|kubectl(?: -n \w+)? (?:apply|create|delete|port-forward|rollout|run|wait)) /g;

/** Discards the output that the page leaves out: confirmations, and the error of the call that must be refused. */
function quieten(commands: string): string {
  return commands.replaceAll(CONFIRMS, '$&>/dev/null ').replace('|| echo refused', '>/dev/null 2>&1 $&');
}

/** Follows docs/guides/kubernetes.md in one shell, which stays open from one test to the next. */
export class Walk {
  readonly #blocks: Block[] = blocksOf('docs/guides/kubernetes.md');
  readonly #shell: TestProcess;
  #count = 0;

  constructor({ enter: [command, ...args], home }: KubernetesCluster) {
    // The blocks come through another descriptor, so that no command of theirs can read the next ones.
    this.#shell = new TestProcess(
      command,
      [...args, 'bash', '-c', 'exec 3<&0 </dev/null 2>&1; while read -r -d "" -u 3 b; do eval "$b"; done'],
      {
        cwd: home,
      },
    );
  }

  /** Runs the next blocks, up to and including the one that contains `text`. Each must print what the page shows, or nothing. */
  async through(text: string): Promise<void> {
    const last = this.#blocks.findIndex(({ commands }) => commands.includes(text));
    expect(last, `the position of the block with ${text}`).toBeGreaterThanOrEqual(0);
    for (const { commands, output = '' } of this.#blocks.splice(0, last + 1)) {
      const expected = linesOf(output).map(matcherOf);
      if (ONLY_LOOKS.test(commands)) await expect.poll(() => this.#run(commands), { interval: 1000, message: commands }).toEqual(expected);
      else expect(await this.#run(commands), commands).toEqual(expected);
    }
  }

  /** Passes over the next blocks, up to and including the one that contains `text`. */
  skipThrough(text: string): void {
    this.#blocks.splice(0, this.#blocks.findIndex(({ commands }) => commands.includes(text)) + 1);
  }

  get isFinished(): boolean {
    return this.#blocks.length === 0;
  }

  async stop(): Promise<void> {
    this.#shell.write('kill $(jobs -p); exit\0');
    await this.#shell.stop('SIGKILL');
  }

  async #run(commands: string): Promise<string[]> {
    const from = this.#shell.output.length;
    const end = `end-of-block-${++this.#count}`;
    const shown = (): string => this.#shell.output.slice(from);
    this.#shell.write(`${quieten(commands)}\0echo ${end}\0`);
    await until(
      () => shown().includes(end),
      () => `the block is done:\n${commands}\nit shows:\n${shown()}`,
      { timeoutMs: BLOCK_TIMEOUT_MS },
    );
    return linesOf(shown().replace(end, ''));
  }
}
