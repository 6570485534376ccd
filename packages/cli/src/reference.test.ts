import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { commandTable } from './commands/table.ts';
import { stringFlag } from './framework/flags.ts';
import { formatHelp } from './framework/help.ts';
import { formatCommandReference } from './testing/reference.ts';

const ROOT = new URL('../../../', import.meta.url);
const PAGE = new URL('docs/reference/cli.md', ROOT);
const MARKER = '<!-- Generated from here on. -->';

const titleOf = (page: string): string => /^# (.+)/m.exec(readFileSync(new URL(page, ROOT), 'utf8'))?.[1] ?? page;

describe('docs/reference/cli.md', () => {
  // After a change of a command, LICTOR_REWRITE=1 writes the page.
  it('has the help of every command', { timeout: 120_000 }, async () => {
    const [handwritten = ''] = readFileSync(PAGE, 'utf8').split(MARKER);
    const sections = [handwritten + MARKER];
    for (const [name, { load }] of Object.entries(commandTable)) {
      const { command } = await load();
      if (!command.isGroup) sections.push(formatCommandReference(name, command.help('lictor'), titleOf));
    }
    const page = `${sections.join('\n\n')}\n`;
    if (process.env['LICTOR_REWRITE'] === '1') writeFileSync(PAGE, page);
    expect(readFileSync(PAGE, 'utf8')).toBe(page);
  });

  it('keeps the characters of Markdown as text, and links the pages that a help names', () => {
    const usage = 'Usage: {program} save\n\n  Writes <name>.pem (or *).\n  See docs/acl.md.\n\n      $ {program} save > out';
    const help = formatHelp(usage, { mode: stringFlag('Overrides -all.', '', 'a|b') }, 'lictor');
    expect(formatCommandReference('save', help, () => 'Title').split('\n\n')).toEqual([
      '### `lictor save`',
      '```text\nlictor save\n```',
      'Writes `<name>.pem` (or `*`). See [Title](../acl.md).',
      '```sh\nlictor save > out\n```',
      '| flag | meaning |\n|---|---|\n| `-mode=<a\\|b>` | Overrides `-all`. |',
    ]);
  });
});
