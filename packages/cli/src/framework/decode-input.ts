import { decode, DecodeError, type InputDocument, joinInputErrors, locateFaults, type schema } from '@lictor/protocol/internal';
import { type Io, printError } from './io.ts';

/**
 * Decodes a user's document with keys in any case. Unknown keys are ignored, as in Consul, and named on standard error.
 * @throws InputError naming the place
 */
export function decodeInput<T>(as: schema.Schema<T>, document: InputDocument, io: Io): T {
  try {
    return decode(as, document.plain, { source: document, unknownKeys: 'error' });
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    const isUnknownKey = (fault: DecodeError): boolean => fault.unknown.length > 0;
    if (![error, ...error.others].every(isUnknownKey)) throw joinInputErrors(locateFaults(error, document));
    for (const fault of locateFaults(error, document, (key) => `ignored the unknown key ${key}`))
      printError(io, `Warning: ${fault.detail}`);
    return decode(as, document.plain, { source: document });
  }
}
