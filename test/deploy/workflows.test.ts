import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { BIN } from '../support/control-plane.ts';
import { missingPrograms, ROOT, run } from '../support/process.ts';

const ACTIONLINT = join(BIN, 'actionlint');
const FOLDER = join(ROOT, '.github/workflows');

describe('the workflows for GitHub', () => {
  it.skipIf(missingPrograms(ACTIONLINT).length > 0)('pass actionlint', async () => {
    expect(await run(ACTIONLINT, [], { cwd: ROOT })).toEqual({ code: 0, stdout: '', stderr: '' });
  });

  it.each(readdirSync(FOLDER))('%s reads by default, pins its actions, and keeps pull requests off our runners', (name) => {
    const text = readFileSync(join(FOLDER, name), 'utf8');
    expect(parse(text)).toHaveProperty('permissions', { contents: 'read' });
    for (const [, action] of text.matchAll(/uses: (\w\S+)/g)) expect(action).toMatch(/@[0-9a-f]{40}$/);
    expect(text.includes('pull_request') && /self-hosted|uses: \./.test(text)).toBe(false);
  });
});
