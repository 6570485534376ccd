/** Limits the omissions in a snapshot, because a token without `node:read` causes one for each service. The log has all of them. */
const MAX_PROBLEMS = 50;

/** Collects the things that one snapshot of a gateway leaves out, each as a sentence with the reason. */
export class Omissions {
  readonly #shown = new Set<string>();
  readonly #hidden = new Set<string>();

  /** The texts for the gateway, which anyone with its token can read. */
  get problems(): readonly string[] {
    const all = [...this.#shown];
    if (all.length <= MAX_PROBLEMS) return all;
    return [...all.slice(0, MAX_PROBLEMS), `the agent's log names ${all.length - MAX_PROBLEMS} more omissions`];
  }

  /** The texts for the agent's log. */
  get all(): ReadonlySet<string> {
    return this.#shown.union(this.#hidden);
  }

  add(what: string, missingPermission: string): void {
    this.#shown.add(describe(what, missingPermission));
  }

  /** For a name that the token may not read, and that therefore appears only in the agent's log. */
  addHidden(what: string, missingPermission: string): void {
    this.#hidden.add(describe(what, missingPermission));
  }

  addText(text: string): void {
    this.#shown.add(text);
  }
}

function describe(what: string, missingPermission: string): string {
  return `the gateway leaves out ${what}, because its token lacks ${missingPermission}`;
}
