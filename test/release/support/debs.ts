import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '../../compose/support/engine.ts';
import { ROOT } from '../../support/process.ts';

export const VERSION = (JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string }).version;
export const NEXT_VERSION = VERSION.replace(/\d+$/, (patch) => String(Number(patch) + 1));

/** Writes the package of a built clone into a folder, with its checksum. */
export function packDeb(folder: string, clone = ROOT): void {
  must(process.execPath, [join(ROOT, 'scripts/release.mjs'), '--only=deb', `--from=${clone}`, `--out=${folder}`]);
}

/** Packs this clone's program with the next version number. */
export function packNextDeb(folder: string): void {
  const clone = mkdtempSync(join(tmpdir(), 'lictor-next-'));
  try {
    for (const path of ['LICENSE', 'pnpm-lock.yaml', 'packages/cli/package.json', 'packages/cli/bin', 'packages/cli/dist/bundle'])
      cpSync(join(ROOT, path), join(clone, path), { recursive: true });
    for (const file of globSync(join(clone, 'packages/cli/{package.json,dist/bundle/*.js}')))
      writeFileSync(file, readFileSync(file, 'utf8').replaceAll(`"${VERSION}"`, `"${NEXT_VERSION}"`));
    packDeb(folder, clone);
  } finally {
    rmSync(clone, { recursive: true });
  }
}
