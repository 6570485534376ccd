import { expect, it } from 'vitest';
import { blocksOf, canPaste, createSandbox, linesOf, matcherOf, Shell } from '../support/paste.ts';

const PAGE = 'docs/guides/dev.md';
const WAIT = { timeout: 120_000, interval: 200 };

/**
 * The page uses two terminals. `lictor dev` runs in the first until the next one starts, and the page shows some of its lines. All other
 * blocks go into the second, and one with an output is pasted until it prints that output.
 */
it.skipIf(!canPaste('curl', 'node'))(`every block of ${PAGE} prints what the page shows`, { timeout: 600_000 }, async () => {
  const { folder, enter } = await createSandbox();
  const [first, second] = [new Shell(folder, enter), new Shell(folder, enter)];
  // A new terminal echoes what is typed until its first paste has run.
  await first.paste('', () => true, true);
  let isRunning = false;

  for (const { commands, output } of blocksOf(PAGE)) {
    const expected = linesOf(output ?? '').map(matcherOf);
    if (commands.startsWith('lictor dev')) {
      if (isRunning) {
        const stopped = first.paste('', (shown) => shown.includes('has-ended'), false);
        first.type('\x03');
        await stopped;
      }
      const wanted = expect.arrayContaining(expected) as { asymmetricMatch(lines: string[]): boolean };
      await first.paste(`${commands.trim()}; echo has'-'ended\n`, (shown) => wanted.asymmetricMatch(linesOf(shown)), false);
      isRunning = true;
    } else {
      const look = async (): Promise<string[]> => linesOf(await second.paste(commands, () => true, true));
      if (output === undefined) await look();
      else await expect.poll(look, { ...WAIT, message: commands }).toEqual(expected);
    }
  }
});
