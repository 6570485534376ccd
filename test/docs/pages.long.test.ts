import { describe, expect, it } from 'vitest';
import { blocksOf, canPaste, createSandbox, Shell } from '../support/paste.ts';
import { ROOT } from '../support/process.ts';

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

const CTRL_C = '\x03';
const REFUSED = /command not found|No such file|^Error|^\w+: .*error|usage:/im;

const PAGES: Readonly<Record<string, readonly Paste[]>> = {
  'docs/tutorial.md': [
    { terminal: 'first', shows: [/Consul agent running!/] },
    { terminal: 'second', shows: [] },
    { terminal: 'second', shows: [/Configuration reload triggered/, /^api answers \/hello\r?$/m] },
    {
      terminal: 'second',
      shows: [/Created: web => api \(deny\)/, /Verdict:\s+deny/, /upstream=api .*Matched L4 intention/],
      hides: /api answers/,
    },
    { terminal: 'second', shows: [/Intention deleted\./, /^api answers \/again\r?$/m] },
    { terminal: 'second', shows: [/^api answers \/orders\r?$/m, /Matched L7 intention/] },
    { terminal: 'second', shows: [/passing/] },
    // A check that is in flight when the service is killed sees a reset or an EOF instead of a refusal.
    { terminal: 'second', shows: [/"Output": "Get .*8181\/health\\": \w/, /HTTP\/1\.1 503/] },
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

describe.skipIf(!canPaste('curl'))('every block of a page prints what the page says', () => {
  it.each(Object.keys(PAGES))('%s', { timeout: 600_000 }, async (page) => {
    const blocks = blocksOf(page).map(({ commands }) => commands);
    const pastes = PAGES[page] ?? [];
    expect(blocks.length).toBe(pastes.length);

    const { folder, enter } = await createSandbox();
    const shells = { first: new Shell(folder, enter), second: new Shell(folder, enter) };
    for (const [position, { terminal, shows, hides, fails }] of pastes.entries()) {
      const block = blocks[position] ?? '';
      const isLasting = /^lictor agent [^&]*\n$/.test(block.slice(block.trimEnd().lastIndexOf('\n') + 1));
      const text = await shells[terminal].paste(block, (shown) => shows.every((pattern) => pattern.test(shown)), !isLasting);
      if (!fails) expect([block, REFUSED.exec(text)?.[0]]).toEqual([block, undefined]);
      if (hides !== undefined) expect(text).not.toMatch(hides);
    }
  });

  it('README.md, `npm start`', { timeout: 300_000 }, async () => {
    const shell = new Shell(ROOT);
    const text = await shell.paste('npm start\n', (shown) => shown.includes('It stays up until you press Ctrl-C'), false);
    expect(text).toMatch(/compiling.*bundling.*mutual TLS.*hello, mesh.*deny.*hello again/s);
    shell.type(CTRL_C);
    expect(await shell.paste('pgrep -f scripts/demo.mjs -P $$\n', () => true, true)).not.toMatch(/^\d+\r?$/m);
  });
});
