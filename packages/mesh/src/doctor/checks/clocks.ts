import { type Check, periodOf } from '../examination.ts';

/** Any working time service stays far below this. */
const WARNING_MS = 5000;
/** Vault dates certificates back by 30 s, and the built-in CA by a minute. Beyond that, peers refuse new ones as not yet valid. */
const CRITICAL_MS = 30_000;

/** Compares with the median of the servers, which issue the certificates, and not with the asking agent, whose own clock may be the wrong one. */
export const checkClocks: Check = (facts, examination) => {
  const answers = examination.readAnswers(facts.survey);
  const servers = answers.filter(({ isServer }) => isServer);
  const sorted = (servers.length > 0 ? servers : answers).toSorted((one, other) => one.minOffsetMs - other.minOffsetMs);
  const reference = sorted[Math.floor((sorted.length - 1) / 2)];
  if (reference === undefined) return '';
  for (const { node, minOffsetMs, maxOffsetMs } of answers) {
    // Only the difference that a slow network cannot explain counts.
    const certainMs = Math.max(minOffsetMs - reference.maxOffsetMs, reference.minOffsetMs - maxOffsetMs);
    if (certainMs < WARNING_MS) continue;
    const offsetMs = minOffsetMs - reference.minOffsetMs;
    examination.add(
      certainMs < CRITICAL_MS ? 'warning' : 'critical',
      node,
      `Its clock is ${periodOf(offsetMs)} ${offsetMs > 0 ? 'ahead of' : 'behind'} that of ${reference.node}. Certificates and tokens depend on the time.`,
      'Synchronise the clocks of all nodes, for example with chrony or systemd-timesyncd.',
    );
  }
  return `the clocks agree within ${periodOf(WARNING_MS)}`;
};
