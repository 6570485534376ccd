import { join } from 'node:path';
import { run } from '@lictor/test-kit';
import { expect, it } from 'vitest';

function runWith(fault: string): ReturnType<typeof run> {
  const program = `const { surviveShortages } = await import(${JSON.stringify(join(import.meta.dirname, 'uncaught.ts'))});
    const { writeFileSync, createWriteStream } = await import('node:fs');
    surviveShortages(process.stderr);
    process.on('beforeExit', () => console.log('alive'));
    ${fault}`;
  return run(process.execPath, ['--conditions=lictor-source', '--input-type=module', '--eval', program]);
}

it.runIf(process.platform === 'linux')(
  'a full disk in a timer, a stream and a promise is reported once, and the process goes on',
  async () => {
    const { code, stdout, stderr } = await runWith(`setTimeout(() => writeFileSync('/dev/full', 'x'));
    createWriteStream('/dev/full').end('x');
    void Promise.resolve().then(() => writeFileSync('/dev/full', 'x'));`);
    expect([code, stdout, stderr.match(/the process goes on: Error: ENOSPC/g)?.length]).toEqual([0, 'alive\n', 1]);
  },
);

it('any other error ends the process', async () => {
  const { code, stdout, stderr } = await runWith(`setTimeout(() => void Promise.reject(new Error('an invariant is broken')));`);
  expect([code, stdout]).toEqual([1, '']);
  expect(stderr).toContain('an invariant is broken');
});
