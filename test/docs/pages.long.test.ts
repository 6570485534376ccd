import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { spawn, spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { until, missingPrograms, ROOT, TerminalProcess } from '../support/process.ts';

/**
 * Each block of these pages is pasted into a terminal, as a reader does it, and must print what the page says. The terminals are in a
 * separate network namespace, where the standard ports are free.
 */
interface Paste {
  readonly terminal: 'first' | 'second';
  /** The output matches all of these, in this order. */
  readonly shows: readonly RegExp[];
  /** The output matches none of these. */
  readonly hides?: RegExp;
  /** The page shows an error on purpose. */
  readonly fails?: boolean;
}

/** These commands build the checkout. They are tested separately and by CI. */
const WHOLE_CHECKOUT = new Set(['npm start\n', 'npm test\n']);

const WAIT_MS = 60_000;
const CTRL_C = '\x03';
const PROMPTS = /^(?:bash-[\d.]+[#$] |> )+/gm;
const REFUSED = /command not found|No such file|^Error|^\w+: .*error|usage:/im;

const PAGES: Readonly<Record<string, readonly Paste[]>> = {
  'README.md': [
    { terminal: 'first', shows: [/Consul agent running!/] },
    {
      terminal: 'second',
      shows: [/^hello\r?$/m, /Created: web => echo \(deny\)/, /Verdict:\s+deny/, /Intention deleted\./],
      hides: /^hello again\r?$/m,
    },
    { terminal: 'second', shows: [/^hello, web\r?$/m] },
  ],
  'docs/tutorial.md': [
    { terminal: 'first', shows: [/Consul agent running!/] },
    { terminal: 'second', shows: [] },
    { terminal: 'second', shows: [/Configuration reload triggered/, /^hello\r?$/m] },
    { terminal: 'second', shows: [/Created: web => socat \(deny\)/, /Verdict:\s+deny/, /Matched L4 intention/], hides: /^hello\r?$/m },
    { terminal: 'second', shows: [/Intention deleted\./, /Allowed/, /^hello again\r?$/m] },
    { terminal: 'second', shows: [/socat-sidecar-proxy/, /alive/, /"ServiceName": ?"socat"|"Service": ?"socat/] },
    { terminal: 'second', shows: [] },
  ],
  'docs/acl.md': [
    { terminal: 'first', shows: [/Consul agent running!/] },
    { terminal: 'second', shows: [/"agent" set successfully/, /"dns" set successfully/] },
    { terminal: 'second', shows: [/from the flag -token/, /Missing rule: key "shop\/color" \{ policy = "write" \}/], fails: true },
    { terminal: 'second', shows: [/write: denied/, /\* key_prefix "shop\/" .* from policy "shop"/] },
    { terminal: 'second', shows: [/key "shop\/color" \{ policy = "write" \}/, /has left learning mode/] },
    { terminal: 'second', shows: [/Success! Data written to: shop\/color/] },
  ],
  'docs/cluster.md': [
    { terminal: 'first', shows: [/leader/] },
    { terminal: 'first', shows: [/Success! Data written to: color/, /^blue\r?$/m, /Voters:(?:\s+[0-9a-f-]{36}){3}/] },
    { terminal: 'first', shows: [/Success! Data written to: color/, /^green\r?$/m] },
    { terminal: 'first', shows: [/c1 .*alive.*client/] },
    { terminal: 'first', shows: [] },
  ],
};

const canPaste = missingPrograms('python3', 'socat', 'curl', 'unshare', 'nsenter', 'pgrep', 'ip', 'bash').length === 0 && hasOwnNetworks();

function hasOwnNetworks(): boolean {
  const isAble = process.platform === 'linux' && spawnSync('unshare', ['-rn', 'true']).status === 0;
  if (!isAble && process.env['CI'] === 'true') throw new Error('CI must be able to make network namespaces (unshare -rn)');
  if (!isAble) process.stderr.write('skipped: no network namespaces here\n');
  return isAble;
}

/** A shell in a new terminal. */
class Shell {
  readonly #terminal: TerminalProcess;
  #count = 0;

  /** @param enter A command that runs another one in the shell's network namespace */
  constructor(folder: string, enter: readonly string[] = ['env']) {
    const [command, ...args] = [...enter, 'bash', '--norc', '--noprofile', '-i'];
    this.#terminal = new TerminalProcess(command, args, { cwd: folder, env: { TERM: 'dumb', HISTFILE: '' } });
  }

  /** Pastes a block and returns the output until `isDone` holds. The output does not contain the typed text, which could match too. */
  async paste(block: string, isDone: (shown: string) => boolean, waitsForPrompt: boolean): Promise<string> {
    const from = this.#terminal.output.length;
    const end = `pasted-${(this.#count += 1)}`;
    this.#terminal.write(`stty -echo\n`);
    this.#terminal.write(waitsForPrompt ? `${block}\necho ${end.replace('-', "'-'")}\n` : block);
    const shown = (): string => this.#terminal.output.slice(from).replace(PROMPTS, '');
    await until(async () => (waitsForPrompt ? shown().includes(end) : true) && isDone(shown()), `the block is done:\n${block}`, {
      timeoutMs: WAIT_MS,
    }).catch((error: unknown) => {
      throw new Error(`${String(error)}\nit shows:\n${shown()}`);
    });
    return shown();
  }

  type(text: string): void {
    this.#terminal.write(text);
  }

  /** Closes the terminal. */
  async close(): Promise<void> {
    this.#terminal.endInput();
    await this.#terminal.exited;
  }
}

describe.skipIf(!canPaste)('every block of a page prints what the page says', () => {
  const cleanUp: (() => Promise<void> | void)[] = [];
  afterEach(async () => {
    for (const step of cleanUp.splice(0).reverse()) await step();
  });

  it.each(Object.keys(PAGES))('%s', { timeout: 600_000 }, async (page) => {
    const blocks = [...readFileSync(join(ROOT, page), 'utf8').matchAll(/^```sh\n(.*?)^```$/gms)]
      .map(([, block = '']) => block)
      .filter((block) => !WHOLE_CHECKOUT.has(block));
    const pastes = PAGES[page] ?? [];
    expect(blocks.length).toBe(pastes.length);

    const folder = mkdtempSync(join(tmpdir(), 'lictor-pages-'));
    cleanUp.push(() => rmSync(folder, { recursive: true, force: true }));
    symlinkSync(join(ROOT, 'packages'), join(folder, 'packages'));
    const enter = await createNetwork(folder);
    const shells = { first: new Shell(folder, enter), second: new Shell(folder, enter) };
    cleanUp.push(async () => void (await Promise.all([shells.first.close(), shells.second.close()])));
    for (const [position, { terminal, shows, hides, fails }] of pastes.entries()) {
      const block = blocks[position] ?? '';
      const isLasting = /^lictor agent [^&]*\n$/.test(block.slice(block.trimEnd().lastIndexOf('\n') + 1));
      const text = await shells[terminal].paste(block, (shown) => shows.every((pattern) => pattern.test(shown)), !isLasting);
      if (!fails) expect([block, REFUSED.exec(text)?.[0]]).toEqual([block, undefined]);
      if (hides !== undefined) expect(text).not.toMatch(hides);
    }
  });

  /** Creates a network namespace, whose processes end with the test. @returns a command that runs another one in it */
  async function createNetwork(folder: string): Promise<readonly string[]> {
    const flags = ['-rn', '--pid', '--fork', '--mount-proc', '--kill-child'];
    const network = spawn('unshare', [...flags, 'sh', '-c', 'ip link set lo up; echo up; exec cat']);
    cleanUp.push(() => void network.kill('SIGKILL'));
    await new Promise((up) => network.stdout.once('data', up));
    const { stdout } = spawnSync('pgrep', ['-P', String(network.pid)], { encoding: 'utf8' });
    return ['nsenter', '--target', stdout.trim(), '--user', '--net', '--pid', '--mount', `--wdns=${folder}`, '--preserve-credentials'];
  }

  it('README.md, `npm start`', { timeout: 300_000 }, async () => {
    const shell = new Shell(ROOT);
    cleanUp.push(() => shell.close());
    const text = await shell.paste('npm start\n', (shown) => shown.includes('It stays up until you press Ctrl-C'), false);
    expect(text).toMatch(/mutual TLS.*hello, mesh.*deny.*hello again/s);
    shell.type(CTRL_C);
    expect(await shell.paste('pgrep -f scripts/demo.mjs -P $$\n', () => true, true)).not.toMatch(/^\d+\r?$/m);
  });
});
