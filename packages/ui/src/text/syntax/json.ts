import { InputError, parseInputJson } from '@lictor/protocol/internal';
import type { Fault } from './language.ts';

export function findJsonFault(text: string): Fault | undefined {
  try {
    parseInputJson(text, '');
    return undefined;
  } catch (error) {
    return faultOf(error);
  }
}

/** Takes the place and the cause from the error of one of Lictor's parsers. @throws any other error */
export function faultOf(error: unknown): Fault {
  if (!(error instanceof InputError)) throw error;
  return { line: error.line ?? 1, column: error.column ?? 1, cause: error.message };
}
