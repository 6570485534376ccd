/** One fact of a plan. Its texts have names and counts, but no secret and no value of a key. */
export interface PlanFinding {
  /** `carries`: it works as it is. `differs`: the move works, with the stated difference. `blocks`: do not move before it is mended. */
  readonly Verdict: (typeof VERDICTS)[number];
  /** A fixed word for scripts, such as `kv` or `ca`. */
  readonly Subject: string;
  readonly Fact: string;
  /** What to do; absent when nothing is needed. */
  readonly Remedy?: string;
}

export const VERDICTS = ['blocks', 'differs', 'carries'] as const;
const SHOWN_NAMES = 5;

export function carries(Subject: string, Fact: string): PlanFinding {
  return { Verdict: 'carries', Subject, Fact };
}

export function differs(Subject: string, Fact: string, Remedy: string): PlanFinding {
  return { Verdict: 'differs', Subject, Fact, Remedy };
}

export function blocks(Subject: string, Fact: string, Remedy: string): PlanFinding {
  return { Verdict: 'blocks', Subject, Fact, Remedy };
}

export function counted(count: number, one: string, several = `${one}s`): string {
  return `${count} ${count === 1 ? one : several}`;
}

export function listed(names: readonly string[]): string {
  const shown = names.slice(0, SHOWN_NAMES).join(', ');
  return names.length > SHOWN_NAMES ? `${shown} and ${names.length - SHOWN_NAMES} more` : shown;
}
