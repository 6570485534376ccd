import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The commits of the releases, oldest first. */
export const RELEASES = ['e472a30', '59c8247d', 'ade42bd3', '8044f674'] as const;
export type Release = (typeof RELEASES)[number];

const ADDED = '\n# Added since.\n';

/** One of the `.txt` files of this folder. It has a part for each release, with what that release added, and then the additions since. */
export class SurfaceList {
  /** The text of the parts of all releases. It never changes. */
  readonly releasedText: string;
  /** The entries that no release has had. */
  readonly added: readonly string[];
  readonly #path: string;

  constructor(kind: string) {
    this.#path = join(import.meta.dirname, `${kind}.txt`);
    const [released = '', added = ''] = readFileSync(this.#path, 'utf8').split(ADDED);
    this.releasedText = released;
    this.added = entriesOf(added);
  }

  /** Returns everything that a release had, including what it kept from earlier ones. */
  entriesAt(release: Release): string[] {
    const parts = this.releasedText.split(/^(?=# Released with )/m);
    return parts.slice(0, RELEASES.indexOf(release) + 1).flatMap(entriesOf);
  }

  /** Replaces the part "Added since", and no other. */
  writeAdded(entries: readonly string[]): void {
    writeFileSync(this.#path, `${this.releasedText}${ADDED}${entries.map((entry) => `${entry}\n`).join('')}`);
  }
}

/** Returns the lines of a list without comments and empty lines. */
export function entriesOf(text: string): string[] {
  return text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
}
