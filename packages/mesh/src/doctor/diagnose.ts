import type { DoctorReport } from '@lictor/protocol/internal';
import { checkClocks, checkGossip, checkMemory, checkSync, checkVersions } from './checks/agents.ts';
import { checkCertificates } from './checks/certificates.ts';
import { checkDisks } from './checks/disks.ts';
import { checkQuorum } from './checks/quorum.ts';
import { checkEntries, checkSidecars, checkUpstreams } from './checks/services.ts';
import { checkSnapshots } from './checks/snapshots.ts';
import { type Check, CheckRun } from './check-run.ts';
import type { Facts } from './facts.ts';

/** The checks by their IDs. A fault that an early one finds is often the cause of later findings. */
const CHECKS: Readonly<Record<string, Check>> = {
  quorum: checkQuorum,
  gossip: checkGossip,
  clocks: checkClocks,
  disks: checkDisks,
  memory: checkMemory,
  versions: checkVersions,
  certificates: checkCertificates,
  sync: checkSync,
  sidecars: checkSidecars,
  upstreams: checkUpstreams,
  entries: checkEntries,
  snapshots: checkSnapshots,
};

export function diagnose(facts: Facts): DoctorReport {
  const Checks = Object.entries(CHECKS).map(([id, check]) => {
    const checkRun = new CheckRun();
    return checkRun.conclude(id, check(facts, checkRun));
  });
  return { Datacenter: facts.datacenter, Node: facts.node, Checks };
}
