import { describe, expect, it } from 'vitest';
import { blocksOf, canPaste, createSandbox, linesOf, matcherOf, Shell } from '../support/paste.ts';

/**
 * Each guide is pasted into one terminal, and the page itself says what to expect. A block without an output changes something: it is
 * pasted once, and none of its commands may fail. A block with an output only looks: it is pasted until it prints that output, as the
 * guides tell a reader who is faster than the mesh.
 */
interface Guide {
  readonly page: string;
  readonly programs: readonly string[];
  /** Removes what differs between runs although the page shows an example of it. It is applied to the page and to the terminal. */
  readonly blur?: (line: string) => string;
}

const GUIDES: readonly Guide[] = [
  { page: 'docs/guides/routing.md', programs: ['curl', 'node'], blur: blurCounts },
  { page: 'docs/guides/ca-rotation.md', programs: ['curl', 'jq', 'openssl', 'socat'] },
  { page: 'docs/guides/troubleshooting.md', programs: ['curl', 'jq', 'node'] },
  { page: 'docs/guides/service-discovery.md', programs: ['curl', 'dig', 'jq', 'node'] },
  { page: 'docs/guides/kv.md', programs: ['curl', 'jq'] },
  { page: 'docs/guides/gossip-key-rotation.md', programs: [] },
];

const FAILED = 'a command has failed';

describe('every block of a guide prints what the guide shows', () => {
  for (const { page, programs, blur = (line: string) => line } of GUIDES) {
    it.skipIf(!canPaste(...programs))(page, { timeout: 600_000 }, async () => {
      const blocks = blocksOf(page);
      expect(blocks.filter(({ output }) => output !== undefined).length).toBeGreaterThan(0);
      const { folder, enter } = await createSandbox();
      const shell = new Shell(folder, enter);
      const paste = (commands: string): Promise<string> => shell.paste(commands, () => true, true);

      for (const { commands, output } of blocks) {
        if (output === undefined) {
          const shown = await paste(`trap 'echo; echo ${FAILED}' ERR\n${commands}trap - ERR\n`);
          expect(linesOf(shown), commands).not.toContain(FAILED);
        } else {
          const look = async (): Promise<string[]> => linesOf(await paste(commands)).map(blur);
          await expect.poll(look, { message: commands, interval: 200 }).toEqual(linesOf(output).map(blur).map(matcherOf));
        }
      }
    });
  }
});

/**
 * Rounds the counts of a random split to hundreds, which for 1,000 requests is five standard deviations to each side. Small counts are
 * exact. The sidecar's totals are left out, because they grow with each block that is pasted again.
 */
function blurCounts(line: string): string {
  return line
    .replace(/^\d+(?= v)/, (count) => (Number(count) < 50 ? count : String(Math.round(Number(count) / 100) * 100)))
    .replace(/(?<=xx: )[1-9]\d*$/, 'some');
}
