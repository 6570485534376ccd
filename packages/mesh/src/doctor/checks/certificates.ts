import { type CertificateLife, expiresSoon } from '@lictor/protocol/internal';
import { type CheckRun, periodOf } from '../check-run.ts';
import type { Facts } from '../facts.ts';

/** An agent renews its own certificate before 90 % of its lifetime have passed, so only a smaller rest shows that the renewal fails. */
const OVERDUE_SHARE = 0.08;

const REMEDIES = {
  root: "Rotate the root with `lictor connect ca set-config`. The leader's log says why the built-in CA has not replaced its own.",
  unusable: 'Rotate the root with `lictor connect ca set-config`, and set ForceWithoutCrossSigning.',
  intermediate: "The leader should have renewed it. Read its log, and check the CA provider's credentials and permissions.",
  renewed: 'The agent should have renewed it. Read its log, and check its token and its way to the servers.',
  file: 'Replace the file, for example with `lictor tls cert create`, and run `lictor reload` on the node.',
} as const;

export function checkCertificates(facts: Facts, checkRun: CheckRun): string {
  const { nowMs } = facts;
  let firstEndMs = Infinity;
  const examine = (subject: string, what: string, life: CertificateLife, kind: keyof typeof REMEDIES): void => {
    const leftMs = life.notAfterMs - nowMs;
    if (kind !== 'renewed') firstEndMs = Math.min(firstEndMs, life.notAfterMs);
    const isDue = kind === 'renewed' ? leftMs < OVERDUE_SHARE * (life.notAfterMs - life.notBeforeMs) : expiresSoon(life, nowMs);
    if (leftMs <= 0) checkRun.add('critical', subject, `${what} expired ${periodOf(leftMs)} ago.`, REMEDIES[kind]);
    else if (isDue) checkRun.add('warning', subject, `${what} expires in ${periodOf(leftMs)}.`, REMEDIES[kind]);
  };
  const { root, intermediate, rootFault } = checkRun.read(facts.authorities) ?? {};
  if (rootFault !== undefined)
    checkRun.add('critical', 'cluster', `The root certificate of the mesh is unusable: ${rootFault}.`, REMEDIES.unusable);
  if (root !== undefined) examine('cluster', 'The root certificate of the mesh', root, 'root');
  if (intermediate !== undefined) examine('cluster', 'The signing certificate of the mesh', intermediate, 'intermediate');
  for (const { node, vitals } of checkRun.readAnswers(facts.survey)) {
    for (const certificate of vitals.certificates) {
      examine(node, `Its ${certificate.use}`, certificate, certificate.isRenewed ? 'renewed' : 'file');
    }
  }
  return firstEndMs === Infinity ? 'there are none to watch' : `the first expires in ${periodOf(firstEndMs - nowMs)}`;
}
