import { expect, it, onTestFinished, vi } from 'vitest';
import { onSignal } from './signals.ts';

it('a listener hears every SIGHUP, and other signals once when they are repeated at once', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  const heard: string[] = [];
  onTestFinished(onSignal((signal) => heard.push(signal), ['SIGHUP', 'SIGWINCH']));
  for (const signal of ['SIGHUP', 'SIGHUP', 'SIGWINCH', 'SIGWINCH'] as const) process.emit(signal, signal);
  vi.useRealTimers();
  expect(heard).toEqual(['SIGHUP', 'SIGHUP', 'SIGWINCH']);
});
