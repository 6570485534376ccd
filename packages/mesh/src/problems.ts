import { LictorError } from '@lictor/protocol/internal';

/** Limits for metadata. Lengths are in bytes. */
export const META_MAX_PAIRS = 64;
export const META_KEY_MAX_BYTES = 128;
export const META_VALUE_MAX_BYTES = 512;

/** The names of fields, keys of maps and positions in lists that lead to a value. The empty path is the whole config entry. */
export type FieldPath = readonly (string | number)[];

/** A rule that a config entry violates. */
export interface FieldProblem {
  readonly path: FieldPath;
  /** Consul's sentence, which clients match. */
  readonly message: string;
  /** A shorter text for a reader who is also shown the path. Default: the message. */
  readonly detail?: string;
}

class ValidationError extends LictorError {
  readonly problems: readonly FieldProblem[];

  constructor(message: string, problems: readonly FieldProblem[], options?: ErrorOptions) {
    super('rejected', message, options);
    this.problems = problems;
  }
}

/** Returns the problems for which a config entry was refused. */
export function fieldProblemsOf(error: LictorError): readonly FieldProblem[] {
  return error instanceof ValidationError ? error.problems : [{ path: [], message: error.message }];
}

/** Returns a problem whose sentence begins with its path: `Sources[0].Name is required`. */
export function fieldProblem(path: FieldPath, detail: string, separator = ' '): FieldProblem {
  const field = path.reduce((text, step) => (typeof step === 'number' ? `${text}[${step}]` : `${text}.${step}`));
  return { path, message: `${field}${separator}${detail}`, detail };
}

/** The error for a `fieldProblem`. */
export function invalidField(path: FieldPath, detail: string, separator?: string): LictorError {
  const problem = fieldProblem(path, detail, separator);
  return new ValidationError(problem.message, [problem]);
}

/** The error for a problem whose sentence has any other form. */
export function rejectedAt(path: FieldPath, message: string): LictorError {
  return new ValidationError(message, [{ path, message }]);
}

/** @throws LictorError `rejected` that lists the problems, if there are any */
export function rejectProblems(problems: readonly FieldProblem[]): void {
  if (problems.length > 0) throw new ValidationError(joinProblems(problems.map(({ message }) => message)), problems);
}

/** Validates the value at `path` unless it is absent, and puts that path before those of its problems. */
export function validateAt<T>(path: FieldPath, value: T | undefined, validate: (value: T) => void): void {
  try {
    if (value !== undefined) validate(value);
  } catch (error) {
    if (!(error instanceof LictorError) || error.code !== 'rejected') throw error;
    const problems = fieldProblemsOf(error).map((problem) => ({ ...problem, path: [...path, ...problem.path] }));
    throw new ValidationError(error.message, problems, { cause: error.cause });
  }
}

/** Like `validateAt` for each item of the list in a field. */
export function validateEach<T>(field: string, items: readonly T[], validate: (item: T, index: number) => void): void {
  items.forEach((item, index) => validateAt([field, index], item, () => validate(item, index)));
}

/** Formats several problems like Consul: their number, then one bullet for each. */
export function joinProblems(problems: readonly string[]): string {
  const count = problems.length === 1 ? '1 error' : `${problems.length} errors`;
  return `${count} occurred:\n${problems.map((problem) => `\t* ${problem}`).join('\n')}\n\n`;
}

/** Quotes text like Go's `%q`. */
export function quote(text: string): string {
  return JSON.stringify(text);
}

const CONTROL = /\p{Cc}/u;

/** Returns the first name with control characters. The catalog cannot store them, because its keys consist of names. */
export function findBadName(...names: readonly string[]): string | undefined {
  const bad = names.find((name) => CONTROL.test(name));
  return bad === undefined ? undefined : `Invalid name ${quote(bad)}: control characters are not allowed`;
}

/** Validates the metadata of a config entry or intention; returns all problems. */
export function findMetaProblems(meta: Readonly<Record<string, string>> | null | undefined): FieldProblem[] {
  const entries = Object.entries(meta ?? {});
  const problems: string[] = [];
  if (entries.length > META_MAX_PAIRS) problems.push(`exceeds maximum element count ${META_MAX_PAIRS}`);
  for (const [key, value] of entries) {
    if (Buffer.byteLength(key) > META_KEY_MAX_BYTES) problems.push(`key ${quote(key)} exceeds maximum length ${META_KEY_MAX_BYTES}`);
    if (Buffer.byteLength(value) > META_VALUE_MAX_BYTES)
      problems.push(`value for key ${quote(key)} exceeds maximum length ${META_VALUE_MAX_BYTES}`);
  }
  return problems.map((detail) => fieldProblem(['Meta'], detail));
}
