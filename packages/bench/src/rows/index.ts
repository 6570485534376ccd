import type { Row } from '../row.ts';
import { aclRows } from './acl.ts';
import { agentRows, clientRows } from './agent.ts';
import { catalogRows } from './catalog.ts';
import { catchUpRows } from './catch-up.ts';
import { dnsRows, dnsThreadRows } from './dns.ts';
import { fleetRows } from './fleet.ts';
import { furtherHttpRows, httpRows } from './http.ts';
import { nodeProxyRows } from './node-proxy.ts';
import { ordinaryLoadRows } from './ordinary-load.ts';
import { raftLargeRows } from './raft-large.ts';
import { furtherRaftLoadRows, raftLoadRows } from './raft-load.ts';
import { raftFaultRows, raftRestartRows } from './raft-faults.ts';
import { sdkRows } from './sdk.ts';
import { sidecarThreadRows } from './sidecar-threads.ts';
import { builtInSidecarRows, sidecarRows } from './sidecars.ts';
import { snapshotRows } from './snapshot.ts';
import { stormRows } from './storms.ts';
import { clientWatcherRows, watcherRows } from './watchers.ts';

/** The rows of a run without options. The slowest come last, so that a run that is cut short has most rows. */
export const ROWS: readonly Row[] = [
  ...httpRows,
  ...dnsRows,
  ...watcherRows,
  ...agentRows,
  ...dnsThreadRows,
  ...sidecarThreadRows,
  ...raftLoadRows,
  ...sidecarRows,
  ...nodeProxyRows,
  ...catchUpRows,
  ...snapshotRows,
];

/** The rows of `--further`. */
export const FURTHER_ROWS: readonly Row[] = [
  ...furtherHttpRows,
  ...catalogRows,
  ...aclRows,
  ...furtherRaftLoadRows,
  ...raftLargeRows,
  ...raftFaultRows,
  ...clientRows,
  ...clientWatcherRows,
  ...builtInSidecarRows,
  ...sdkRows,
];

/** Rows that take minutes, and only run when they are named. */
export const LONG_ROWS: readonly Row[] = [...raftRestartRows, ...stormRows, ...fleetRows, ...ordinaryLoadRows];
