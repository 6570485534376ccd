import { messageOf } from '@lictor/base';
import { type ConfigEntry, decode, DecodeError, type Infer } from '@lictor/protocol/internal';
import { envoyExtensions } from '../config-entry/kinds/common.ts';
import { type FieldProblem, quote, rejectedAt, rejectProblems } from '../problems.ts';
import { EXTENSION_ARGUMENTS } from './arguments.ts';
import { parseVersionConstraint } from './version-constraint.ts';

const MAX_EXTENSIONS = 32;

export type ExtensionName = keyof typeof EXTENSION_ARGUMENTS;
export type ExtensionArguments<Name extends ExtensionName> = Infer<(typeof EXTENSION_ARGUMENTS)[Name]>;
export type EnvoyExtension = { [Name in ExtensionName]: { readonly name: Name; readonly args: ExtensionArguments<Name> } }[ExtensionName];

/** One item of `EnvoyExtensions`, whose arguments are still unchecked. */
export type WrittenExtension = Infer<typeof envoyExtensions>[number];

export function readExtensions(list: unknown): readonly WrittenExtension[] {
  return decode(envoyExtensions, list);
}

/** @throws Error that names the argument at fault */
export function parseExtension({ Name: name, Arguments }: WrittenExtension): EnvoyExtension {
  if (!Object.hasOwn(EXTENSION_ARGUMENTS, name)) throw new Error(`name ${quote(name)} is not a built-in extension`);
  try {
    return { name, args: decode<unknown>(EXTENSION_ARGUMENTS[name as ExtensionName], Arguments, { weak: true }) } as EnvoyExtension;
  } catch (cause) {
    throw cause instanceof DecodeError && cause.path !== '' ? new Error(`${cause.path}: ${cause.message}`, { cause }) : cause;
  }
}

/**
 * Checks the extensions of an entry that is about to be written. Parsing an entry does not, because earlier versions have stored any arguments.
 * @param checkMore throws for what only Envoy's descriptors can show
 * @throws LictorError `rejected`
 */
export function validateExtensions(entry: ConfigEntry, checkMore: (extension: EnvoyExtension) => void = () => undefined): void {
  const extensions = readExtensions(entry.EnvoyExtensions);
  if (extensions.length > MAX_EXTENSIONS)
    throw rejectedAt(['EnvoyExtensions'], `EnvoyExtensions exceeds maximum element count ${MAX_EXTENSIONS}`);
  const problems = extensions.flatMap((written, at) => [
    ...problemOf(at, '.EnvoyVersion', () => parseVersionConstraint(written.EnvoyVersion)),
    ...problemOf(at, '.ConsulVersion', () => parseVersionConstraint(written.ConsulVersion)),
    ...problemOf(at, `[${written.Name}]`, () => checkMore(parseExtension(written))),
  ]);
  rejectProblems(problems);
}

function problemOf(at: number, place: string, check: () => unknown): FieldProblem[] {
  try {
    check();
    return [];
  } catch (error) {
    return [{ path: ['EnvoyExtensions', at], message: `invalid EnvoyExtensions[${at}]${place}: ${messageOf(error)}` }];
  }
}
