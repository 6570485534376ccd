import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** One of the archives beside this file, unpacked into a temporary folder. */
export class ConsulSample<Expected = unknown> {
  readonly folder = mkdtempSync(join(tmpdir(), 'lictor-sample-'));
  readonly snapshot = join(this.folder, 'backup.snap');
  readonly expected: Expected;

  constructor(name: '1.21' | '1.21-rich') {
    execFileSync('tar', ['-xzf', join(import.meta.dirname, `${name}.tgz`), '-C', this.folder]);
    this.expected = JSON.parse(readFileSync(join(this.folder, 'expected.json'), 'utf8')) as Expected;
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
