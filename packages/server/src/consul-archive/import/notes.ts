const MAX_NAMES = 10;
const MAX_NAME_LENGTH = 200;
/** The number of sentences. Some of them contain text of the archive, which could otherwise make the list as long as itself. */
const MAX_SENTENCES = 200;

/** Collects what does not carry over as it was, as one sentence for each cause with the names of the things that it concerns. */
export class Notes {
  readonly #names = new Map<string, Set<string>>();

  add(sentence: string, name?: string): void {
    const isFull = this.#names.size >= MAX_SENTENCES && !this.#names.has(sentence);
    const key = isFull ? 'There are more notes than can be listed' : sentence;
    const names = this.#names.get(key) ?? new Set();
    this.#names.set(key, name === undefined ? names : names.add(name));
  }

  lines(): readonly string[] {
    return Array.from(this.#names, ([sentence, names]) => {
      const shown = names.values().take(MAX_NAMES);
      const list = Array.from(shown, (name) => JSON.stringify(name.slice(0, MAX_NAME_LENGTH))).join(', ');
      const more = names.size > MAX_NAMES ? ` and ${names.size - MAX_NAMES} more` : '';
      return `${sentence}${names.size === 0 ? '' : `: ${list}${more}`}.`;
    });
  }
}
