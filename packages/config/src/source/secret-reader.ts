import { dirname, isAbsolute, normalize } from 'node:path';
import { hideInText } from '@lictor/base';
import { InputError, type InputPlace } from '@lictor/protocol/internal';
import { ConfigFileError } from './file-error.ts';

export const REFERENCE_KINDS = ['file', 'env', 'credential'] as const;
/** A private key of RSA with 4096 bits has about 3 KiB. */
export const MAX_SECRET_BYTES = 64 * 1024;

/** The files and variables that references can name. */
export interface SecretSources {
  /** @throws ConfigFileError when the file cannot be read, InputError when it is no text of at most `MAX_SECRET_BYTES` */
  readFile(path: string): string;
  readVariable(name: string): string | undefined;
}

/** An object such as `{ file = "agent.token" }`, which stands for a secret. */
export interface Reference {
  readonly kind: (typeof REFERENCE_KINDS)[number];
  readonly name: string;
  readonly place: InputPlace;
  /** Whether the secret may have several lines, as a private key does. */
  readonly isMultiline: boolean;
}

/** The secret is not there for this process, although it may be for the agent. */
class UnavailableError extends InputError {}

/** Reads the secrets of one load. Its errors never contain a value. */
export class SecretReader {
  readonly #sources: SecretSources | undefined;
  readonly #onMachineProblem: ((problem: string) => void) | undefined;
  readonly #paths = new Set<string>();
  readonly #values: string[] = [];

  /** Without `sources` every reference is an error. Without `onMachineProblem` an unavailable secret is one too. */
  constructor(sources?: SecretSources, onMachineProblem?: (problem: string) => void) {
    this.#sources = sources;
    this.#onMachineProblem = onMachineProblem;
  }

  /** @returns undefined for an unavailable secret, after `onMachineProblem` was told of it @throws InputError */
  read(reference: Reference): string | undefined {
    try {
      const value = this.#read(reference);
      this.#values.push(value);
      return value;
    } catch (error) {
      if (!(error instanceof UnavailableError) || this.#onMachineProblem === undefined) throw error;
      this.#onMachineProblem(error.detail);
      return undefined;
    }
  }

  /** Whether a reference has named this file. */
  isSecretFile(path: string): boolean {
    return this.#paths.has(normalize(path));
  }

  /** Hides the secrets in a message that quotes the value of an option. */
  hideIn(message: string): string {
    return hideInText(message, this.#values);
  }

  #read(reference: Reference): string {
    const { kind, name, place } = reference;
    const sources = this.#sources;
    if (sources === undefined) throw new InputError("only an agent's own files and flags can name the source of a secret", place);
    if (kind === 'env') {
      const text = sources.readVariable(name);
      if (text === undefined) throw new UnavailableError(`the variable ${name} is not set`, place);
      return parseSecret(text, `the variable ${name}`, reference);
    }
    const path = kind === 'file' ? pathOfFile(reference) : pathOfCredential(reference, sources);
    const subject = `the ${kind} ${path}`;
    this.#paths.add(normalize(path));
    let text: string;
    try {
      text = sources.readFile(path);
    } catch (error) {
      if (error instanceof ConfigFileError) throw new UnavailableError(`${subject} cannot be read: ${error.message}`, place);
      throw error instanceof InputError ? new InputError(`${subject} ${error.message}`, place) : error;
    }
    return parseSecret(text, subject, reference);
  }
}

/** The path is not normalised, because `..` after a symbolic link leads elsewhere than its text says. */
function pathOfFile({ name, place }: Reference): string {
  return isAbsolute(name) ? name : `${dirname(place.file ?? '').replace(/\/$/, '')}/${name}`;
}

function pathOfCredential({ name, place }: Reference, sources: SecretSources): string {
  if (name.includes('/')) throw new InputError('the name of a credential has no slash: for a path, write { file = "PATH" }', place);
  const folder = sources.readVariable('CREDENTIALS_DIRECTORY');
  if (folder) return `${folder}/${name}`;
  throw new UnavailableError(`the credential ${name} exists only in a unit with LoadCredential: CREDENTIALS_DIRECTORY is not set`, place);
}

/** An empty secret is refused, because a half-written file would otherwise switch off a token or the encryption of gossip. */
function parseSecret(text: string, subject: string, { place, isMultiline }: Reference): string {
  const value = text.replaceAll('\r\n', '\n').trim();
  if (value === '') throw new InputError(`${subject} is empty`, place);
  if (!isMultiline && /\p{Cc}/u.test(value)) {
    throw new InputError(`${subject} has several lines or a control character: it must contain the value alone`, place);
  }
  return value;
}
