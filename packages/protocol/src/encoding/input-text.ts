import { HclError, type HclDocument, type InputDocument, parseHcl, parseJsonValue, parseJsonWithPositions } from './hcl/index.ts';
import { InputError } from './input-error.ts';

export type InputFormat = 'hcl' | 'json';

/**
 * Parses a configuration, a service or a config entry. The format `hcl` also accepts JSON, as in HCL 1.
 * @throws InputError with file, line and column
 */
export function parseInput(text: string, file: string, format: InputFormat): HclDocument {
  return located(file, () => {
    return format === 'json' ? parseJsonWithPositions(text, { filename: file }) : parseHcl(text, { filename: file });
  });
}

/**
 * Parses JSON data of any size and with any value at the top level. Integers above 2^53 become bigints.
 * @throws InputError with file, line and column
 */
export function parseInputJson(text: string, file: string): InputDocument {
  return located(file, () => parseJsonValue(text, { filename: file, bigIntegers: true, isUnbounded: true }));
}

/**
 * Parses HCL or JSON, and also accepts the faults of JSON that Consul's reader of policies accepts. `tolerate` is told of each. The values of
 * a repeated key are `RepeatedValues`.
 * @throws InputError with file, line and column
 */
export function parseTolerantInput(text: string, file: string, tolerate: (fault: InputError) => void): HclDocument {
  return located(file, () => parseHcl(text, { filename: file, tolerate: (error) => tolerate(inputErrorOf(error, file)) }));
}

function inputErrorOf(error: HclError, file: string): InputError {
  const { reason, line, column, key } = error;
  return new InputError(reason, { file, line, column, key }, { cause: error });
}

function located<T>(file: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw error instanceof HclError ? inputErrorOf(error, file) : error;
  }
}
