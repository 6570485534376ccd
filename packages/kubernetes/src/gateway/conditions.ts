import type { KubeObject } from '../api/resources.ts';
import type { Condition, Conditions } from './objects.ts';

/** The API server refuses a longer message. */
const MAX_MESSAGE_LENGTH = 32_768;
const OWN_TYPES = new Set(['Accepted', 'Conflicted', 'PartiallyInvalid', 'Programmed', 'ResolvedRefs']);

/** Why something has no effect. The reason is one that the specification lists, and the message begins with the field. */
export class Problem {
  readonly reason: string;
  readonly #field: string;
  readonly #explanation: string;

  constructor(reason: string, field: string, explanation: string) {
    this.reason = reason;
    this.#field = field;
    this.#explanation = explanation;
  }

  get message(): string {
    return `${this.#field}: ${this.#explanation}`;
  }

  /** Returns the same problem for a type of condition that has other reasons. */
  because(reason: string): Problem {
    return new Problem(reason, this.#field, this.#explanation);
  }
}

/** A condition without its time and generation. */
export type DesiredCondition = Pick<Condition, 'type' | 'status' | 'reason' | 'message'>;

export function unsupported(field: string, explanation = 'the gateway does not support this field'): Problem {
  return new Problem('UnsupportedValue', field, explanation);
}

export function isProblem(value: unknown): value is Problem {
  return value instanceof Problem;
}

/** Returns a condition that is true unless there are problems. Its reason is that of the first one. */
export function conditionOf(type: string, problems: readonly (Problem | undefined)[], messageIfTrue: string): DesiredCondition {
  const found = problems.filter(isProblem);
  if (found[0] === undefined) return { type, status: 'True', reason: type, message: messageIfTrue };
  return { type, status: 'False', reason: found[0].reason, message: joinMessages(found) };
}

export function joinMessages(problems: readonly Problem[]): string {
  return [...new Set(problems.map(({ message }) => message))].join('; ');
}

/** Returns the conditions to store. One whose status stays keeps its time, and those of the types of other controllers stay as they are. */
export function stamp(
  desired: readonly DesiredCondition[],
  former: Conditions | undefined,
  { metadata }: KubeObject,
  now: string,
): Condition[] {
  const before = former?.conditions ?? [];
  const own = desired.map((condition) => ({
    ...condition,
    message: condition.message.slice(0, MAX_MESSAGE_LENGTH),
    observedGeneration: metadata.generation ?? 0,
    lastTransitionTime:
      before.find(({ type, status }) => type === condition.type && status === condition.status)?.lastTransitionTime ?? now,
  }));
  return [...own, ...before.filter(({ type }) => !OWN_TYPES.has(type))];
}
