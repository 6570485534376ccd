import { messageOf } from '@lictor/base';
import type { DoctorReport } from '@lictor/protocol/internal';
import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { askAgent } from '../../api/request.ts';
import { token } from '../../api/session.ts';

/** The doctor asks every agent of the datacenter, so it is not watched, and a return to the page within this time shows the last report. */
const REUSE_MS = 60_000;

export interface Examination {
  readonly startedAtMs: number;
  readonly report?: DoctorReport;
  readonly error?: string;
}

const last = signal<(Examination & { readonly secret: string }) | undefined>(undefined);

/** Runs the doctor when it becomes wanted. @returns the last examination that the current token has asked for */
export function useDoctor(isWanted: boolean): Examination | undefined {
  const examination = last.value?.secret === token.value ? last.value : undefined;
  useEffect(() => {
    if (isWanted && (examination === undefined || Date.now() - examination.startedAtMs > REUSE_MS)) void examine();
  }, [isWanted]);
  return isWanted ? examination : undefined;
}

export function isAtWork({ report, error }: Examination): boolean {
  return report === undefined && error === undefined;
}

export async function examine(): Promise<void> {
  const started = { secret: token.peek(), startedAtMs: Date.now() };
  last.value = started;
  const outcome = await askAgent('/v1/agent/lictor/doctor')
    .then(async (response) => ({ report: (await response.json()) as DoctorReport }))
    .catch((error: unknown) => ({ error: messageOf(error) }));
  if (last.peek() === started) last.value = { ...started, ...outcome };
}
