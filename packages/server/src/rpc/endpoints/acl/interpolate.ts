import { refuseWithin, type VerifiedIdentity } from '../../../auth-methods/verifier.ts';
import { checkNames, evaluateText } from '../../../fsm/prepared-query/evaluate-text.ts';
import { parseInterpolation } from '../../../fsm/prepared-query/parse-text.ts';

/** Replaces each `${name}` by its variable in lower case, as Consul does. @throws LictorError for wrong syntax or an unknown name */
export function interpolate(text: string, variables: VerifiedIdentity['variables']): string {
  // Only ASCII is lowered: Unicode's rules turn the Kelvin sign into `k`, which would let one user bind another's name.
  const lower = (value: string): string => value.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
  const scope = { variables: new Map([...variables].map(([name, value]) => [name, lower(value)])), functions: new Map<string, never>() };
  const expression = parseInterpolation(text);
  checkNames(expression, scope);
  return evaluateText(expression, scope);
}

/** Puts `context` before the message of an error of `run`. */
export function within<T>(context: string, run: () => T): T {
  try {
    return run();
  } catch (thrown) {
    return refuseWithin(context)(thrown);
  }
}
