import { printable } from '@lictor/base';
import { EXEC_KEYS, type ExecReport, parseExecKey } from '@lictor/protocol/internal';
import { type LictorClient, watch } from '@lictor/sdk';
import { EXIT, withErrorPrefix } from '../../framework/command.ts';
import { type Io, print, printError, waitForReader } from '../../framework/io.ts';

export interface FollowOptions {
  /** The time without news after which the job counts as ended. */
  readonly waitMs: number;
  readonly isVerbose: boolean;
}

/** Prints what the agents report in the job's folder until they fall silent. @returns the command's exit code */
export async function followJob(client: LictorClient, folder: string, { waitMs, isVerbose }: FollowOptions, io: Io): Promise<number> {
  const { clock, kv } = client;
  const startedMs = clock.monotonic();
  const results = new JobResults(io, isVerbose);
  const seen = new Set([folder + EXEC_KEYS.job]);
  const ended = new AbortController();
  const signal = AbortSignal.any([io.signal, ended.signal]);
  // A running node sends a heartbeat after `waitMs`, which needs time to arrive.
  const startSilence = () => clock.setTimer(results.isRunning ? 2 * waitMs : waitMs, () => ended.abort());
  const onError = (error: unknown): never => {
    throw error;
  };
  let silence = startSilence();
  await withErrorPrefix('Failed to read results', async () => {
    for await (const { value: keys } of watch((query) => kv.keys(folder, '', query), { signal, clock, onError })) {
      const added = keys.filter((key) => !seen.has(key));
      if (added.length === 0) continue;
      silence.cancel();
      // By its name a node's exit code comes before its output.
      for (const key of added.toSorted((a, b) => Number(a.endsWith('/exit')) - Number(b.endsWith('/exit')))) {
        if (io.signal.aborted) return;
        seen.add(key);
        const report = parseExecKey(key.slice(folder.length));
        if (report === undefined) printError(io, `Unknown key '${printable(key.slice(folder.length))}', ignoring.`);
        else results.add(report, report.kind === 'ack' ? undefined : (await kv.get(key)).value?.Value);
        await waitForReader(io);
      }
      silence = startSilence();
    }
  }).finally(() => silence.cancel());
  return io.signal.aborted ? EXIT.failure : results.finish(clock.monotonic() - startedMs);
}

/** Counts and prints the reports of the nodes, in Consul's format. */
class JobResults {
  readonly #io: Io;
  readonly #isVerbose: boolean;
  /** A decoder for each node, because a piece of its output can end inside a character. */
  readonly #decoders = new Map<string, InstanceType<typeof TextDecoder>>();
  #acknowledged = 0;
  #completed = 0;
  #hasFailure = false;

  constructor(io: Io, isVerbose: boolean) {
    this.#io = io;
    this.#isVerbose = isVerbose;
  }

  get isRunning(): boolean {
    return this.#completed < this.#acknowledged;
  }

  /** @param value The value of the report's key; undefined for an acknowledgement, or when the key is gone */
  add({ node, kind }: ExecReport, value: Uint8Array | undefined): void {
    if (kind === 'ack') {
      this.#acknowledged++;
      if (this.#isVerbose) this.#print('==>', node, 'acknowledged');
    } else if (value === undefined) {
      printError(this.#io, `A result of ${printable(node)} was deleted before it was read.`);
      this.#hasFailure = true;
    } else if (kind === 'exit') {
      const code = printable(new TextDecoder().decode(value));
      this.#completed++;
      this.#hasFailure ||= code !== '0';
      this.#print('==>', node, `finished with exit code ${code}`);
    } else if (value.length > 0) {
      const decoder = this.#decoders.get(node) ?? new TextDecoder();
      this.#decoders.set(node, decoder);
      this.#print('   ', node, decoder.decode(value, { stream: true }));
    } else if (this.#isVerbose) this.#print('==>', node, 'heartbeat received');
  }

  /** Prints the summary. @returns the exit code */
  finish(elapsedMs: number): number {
    print(this.#io, `${this.#completed} / ${this.#acknowledged} node(s) completed / acknowledged`);
    if (this.#isVerbose) print(this.#io, `Completed in ${(elapsedMs / 1000).toFixed(2)} seconds`);
    if (this.#acknowledged === 0) printError(this.#io, 'No node has answered. An agent takes part only with disable_remote_exec = false.');
    return this.#hasFailure || this.isRunning ? EXIT.other : EXIT.ok;
  }

  #print(mark: string, node: string, text: string): void {
    const lines = text.split('\n').map((line) => `${mark} ${printable(node)}: ${line}`);
    print(this.#io, lines.join('\n').trimEnd());
  }
}
