import { messageOf } from '@lictor/base';

/** The messages of these errors quote the signed request, and with it the session token. */
const QUOTES_REQUEST = /Signature/;

/** Returns the code with which AWS has refused a call of the SDK, or undefined for any other failure. */
export function awsCodeOf(error: unknown): string | undefined {
  return error instanceof Error && '$fault' in error ? error.name : undefined;
}

/** Describes an error of the SDK in one line without credentials. */
export function describeSdkError(error: unknown): string {
  const [code, [message = '']] = [awsCodeOf(error), messageOf(error).split('\n')];
  if (code === undefined) return message;
  return QUOTES_REQUEST.test(code) ? code : `${code}: ${message}`;
}
