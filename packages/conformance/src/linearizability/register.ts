import type { CallResult, Call } from './operation.ts';

/**
 * A possible state of one key.
 *
 * Invariants:
 * 1. `value` is undefined when the key does not exist. `index` is undefined then too.
 * 2. With a value, an undefined `index` means that the ModifyIndex is above `floor` and not known yet (a write does not return it), or
 *    with `mayBeFloor` that it may be `floor`: the last write did not change the value and may have kept the index.
 * 3. Every earlier ModifyIndex of this key is at most `floor`. The next write that changes the value gives one above it.
 * 4. `not` contains the values that an unknown index cannot have, because a cas with them was refused.
 */
export interface RegisterState {
  readonly value: string | undefined;
  readonly index: number | undefined;
  readonly floor: number;
  readonly mayBeFloor: boolean;
  readonly not: readonly number[];
}

export const ABSENT: RegisterState = { value: undefined, index: undefined, floor: 0, mayBeFloor: false, not: [] };

/** Whether a key's unknown ModifyIndex can be `index`. */
export function allows({ floor, mayBeFloor, not }: RegisterState, index: number): boolean {
  return (index > floor && !not.includes(index)) || (mayBeFloor && index === floor);
}

/**
 * Returns the state after a call with this answer; undefined when the answer is impossible in `state`. Without an answer (an unknown
 * outcome), returns the state after the call took effect; undefined when it would have had no effect.
 */
export function step(state: RegisterState, call: Call, answer: CallResult | undefined): RegisterState | undefined {
  switch (call.kind) {
    case 'get':
      return answer === undefined ? undefined : get(state, answer);
    case 'put':
      return applied(answer) ? put(state, call.value) : undefined;
    case 'cas':
      return conditional(answer, casMatches(state, call.index), state, (seen) => put(seen, call.value), call.index);
    case 'delete':
      if (call.index === undefined || state.value === undefined) return applied(answer) ? erase(state) : undefined;
      return conditional(answer, casMatches(state, call.index), state, erase, call.index);
  }
}

function get(state: RegisterState, answer: CallResult): RegisterState | undefined {
  if (!('found' in answer)) return undefined;
  if (!answer.found) return state.value === undefined ? state : undefined;
  if (answer.value !== state.value) return undefined;
  return answer.index === undefined ? state : see(state, answer.index);
}

/** Returns the state after its ModifyIndex has become known. */
function see(state: RegisterState, index: number): RegisterState | undefined {
  if (state.index !== undefined) return state.index === index ? state : undefined;
  return allows(state, index) ? { value: state.value, index, floor: index, mayBeFloor: false, not: [] } : undefined;
}

/** Consul may keep the ModifyIndex when a write does not change the value, so both the old and a new index are possible. */
function put(state: RegisterState, value: string): RegisterState {
  const mayBeFloor = state.value === value && (state.index !== undefined || state.mayBeFloor);
  return { value, index: undefined, floor: state.floor, mayBeFloor, not: [] };
}

function erase(state: RegisterState): RegisterState {
  return { value: undefined, index: undefined, floor: state.floor, mayBeFloor: false, not: [] };
}

/** Returns `maybe` while the index is not known. */
function casMatches(state: RegisterState, index: number): 'yes' | 'no' | 'maybe' {
  if (index === 0 || state.value === undefined) return index === 0 && state.value === undefined ? 'yes' : 'no';
  if (state.index === undefined) return see(state, index) === undefined ? 'no' : 'maybe';
  return state.index === index ? 'yes' : 'no';
}

function conditional(
  answer: CallResult | undefined,
  matches: 'yes' | 'no' | 'maybe',
  state: RegisterState,
  effect: (state: RegisterState) => RegisterState,
  index: number,
): RegisterState | undefined {
  if (applied(answer)) {
    const before = matches === 'maybe' ? see(state, index) : state;
    return matches === 'no' || before === undefined ? undefined : effect(before);
  }
  if (matches === 'maybe') {
    return index === state.floor ? { ...state, mayBeFloor: false } : { ...state, not: [...state.not, index].sort((a, b) => a - b) };
  }
  return matches === 'yes' ? undefined : state;
}

function applied(answer: CallResult | undefined): boolean {
  return answer === undefined || ('applied' in answer && answer.applied);
}
