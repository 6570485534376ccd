import { createHash } from 'node:crypto';
import type { Clock, Random } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import type { Applied } from '../consensus/types.ts';
import type { StateReader } from '../state/types.ts';

/** The dependencies for writing a token, policy or role. The context of a write endpoint provides them. */
export interface AclWriterDeps {
  readonly clock: Clock;
  readonly random: Random;
  reader(): StateReader;
  propose<Result>(type: string, body: unknown): Promise<Applied<Result>>;
}

const MAX_DESCRIPTION_BYTES = 64 * 1024;
const MAX_DATACENTERS = 256;
/** Leaves room in a log entry, which has 2 MiB, for the other rows of a replicated batch. */
const MAX_ROW_BYTES = 1024 * 1024;

/** Turns the content of a token, policy or role into a row with its hash. @throws LictorError when the content is too large */
export function toRow<Content extends { readonly Description: string }>(content: Content) {
  const json = JSON.stringify(content);
  checkSize('Description', content.Description, MAX_DESCRIPTION_BYTES);
  checkSize('The JSON of the request', json, MAX_ROW_BYTES);
  return { ...content, Hash: createHash('sha256').update(json).digest('base64'), CreateIndex: 0, ModifyIndex: 0 };
}

export function checkSize(what: string, text: string, maxBytes: number): void {
  const bytes = Buffer.byteLength(text);
  if (bytes > maxBytes) throw new LictorError('too-large', `${what} has ${bytes} bytes, and the limit is ${maxBytes}`);
}

export function checkCount(field: string, { length }: readonly unknown[], max: number): void {
  if (length > max) throw new LictorError('too-large', `${field} has ${length} entries, and the limit is ${max}`);
}

export function checkDatacenters(names: readonly string[]): void {
  checkCount('Datacenters', names, MAX_DATACENTERS);
}
