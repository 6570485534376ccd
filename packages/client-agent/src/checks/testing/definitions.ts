import { silentLogger } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { type CheckDefinition, checkDefinition, decode } from '@lictor/protocol/internal';
import type { ProbeContext } from '../probes/context.ts';

/** Decodes a check as a configuration file defines it. */
export function checkOf(fields: Readonly<Record<string, unknown>>): CheckDefinition {
  return decode(checkDefinition, { name: 'c', ...fields }, { unknownKeys: 'error' });
}

export function probeContext(fields: Readonly<Record<string, unknown>>, extra: Partial<ProbeContext> = {}): ProbeContext {
  return { definition: checkOf(fields), outputMaxBytes: 4096, refuseLinkLocal: false, clock: systemClock, logger: silentLogger, ...extra };
}

/** A signal that never aborts. */
export const NEVER: AbortSignal = new AbortController().signal;
