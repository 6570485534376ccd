import type { Session } from 'node:inspector/promises';
import { type Clock, sleep } from '../ports/clock.ts';

/** The names below /debug/pprof/ at which Go programs serve their profiles. */
export const PROFILE_NAMES = ['heap', 'profile', 'trace', 'goroutine'] as const;
export type ProfileName = (typeof PROFILE_NAMES)[number];

/** A profile in one of V8's formats, which Chromium's developer tools open, or Node's diagnostic report. */
export interface Profile {
  readonly fileName: string;
  readonly json: string;
}

/** A request for a profile that is refused. Its message is Go's. */
export class ProfileError extends Error {
  override readonly name = 'ProfileError';
  readonly code: 'invalid-seconds' | 'busy';

  constructor(code: ProfileError['code']) {
    super(code === 'busy' ? 'Could not enable CPU profiling: cpu profiling already in use' : 'Invalid seconds');
    this.code = code;
  }
}

const MAX_SECONDS = 300;
let isProfiling = false;

/**
 * Takes a profile of this thread.
 * @param seconds The text of the parameter `seconds`; empty for Go's default
 * @throws ProfileError
 */
export async function takeProfile(name: ProfileName, seconds: string, clock: Clock, signal: AbortSignal): Promise<Profile> {
  if (name === 'goroutine') return { fileName: 'report.json', json: JSON.stringify(diagnosticReport()) };
  const durationMs = parseSeconds(seconds, name === 'profile' ? 30 : 1) * 1000;
  return withSession(async (session) => {
    if (name === 'heap') {
      await session.post('HeapProfiler.startSampling', { samplingInterval: 32_768 });
      await sleep(clock, durationMs, signal);
      return { fileName: 'heap.heapprofile', json: JSON.stringify((await session.post('HeapProfiler.stopSampling')).profile) };
    }
    await session.post('Profiler.enable');
    await session.post('Profiler.start');
    await sleep(clock, durationMs, signal);
    return { fileName: 'profile.cpuprofile', json: JSON.stringify((await session.post('Profiler.stop')).profile) };
  });
}

/** Reports the process's stack, handles and memory, never its environment or command line, which may hold credentials. */
function diagnosticReport(): object {
  // Looking up the names of network peers would block the event loop.
  Object.assign(process.report, { excludeNetwork: true });
  const { environmentVariables: _environment, header, ...rest } = process.report.getReport() as unknown as Record<string, unknown>;
  const { commandLine: _commandLine, ...shownHeader } = (header ?? {}) as Record<string, unknown>;
  return { header: shownHeader, ...rest };
}

function parseSeconds(text: string, byDefault: number): number {
  const value = text === '' ? byDefault : Number(text);
  if (!Number.isFinite(value) || value <= 0 || value > MAX_SECONDS) throw new ProfileError('invalid-seconds');
  return value;
}

/** Allows one profile at a time: two would distort each other. */
async function withSession(use: (session: Session) => Promise<Profile>): Promise<Profile> {
  if (isProfiling) throw new ProfileError('busy');
  // The inspector is loaded on demand, so that short commands do not pay for it.
  const session = new (process.getBuiltinModule('node:inspector/promises').Session)();
  isProfiling = true;
  try {
    session.connect();
    return await use(session);
  } finally {
    session.disconnect();
    isProfiling = false;
  }
}
