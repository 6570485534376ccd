import { messageOf } from '@lictor/base';

/** Puts the name of a step before the error of its work. */
export function during<Value>(step: string, work: Promise<Value>): Promise<Value> {
  return work.catch((error: unknown) => {
    throw new Error(`${step}: ${messageOf(error)}`);
  });
}
