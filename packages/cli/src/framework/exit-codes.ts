/** The exit codes of the process. */
export const EXIT = {
  ok: 0,
  /** Any failure, and a denied connection for `intention check`. */
  failure: 1,
  /** `members` and `intention list` without results, errors of `intention check`, and a failed child of `lock -child-exit-code`. */
  other: 2,
  /** `doctor` has found nothing, but could not complete a check. */
  incomplete: 3,
  unknownCommand: 127,
} as const;
