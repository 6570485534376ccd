import type { Row } from '../row.ts';
import { aclRows } from './acl.ts';
import { agentRows } from './agent.ts';
import { catalogRows } from './catalog.ts';
import { clientRows } from './clients.ts';
import { clientWatcherRows } from './client-watchers.ts';
import { httpRows } from './http.ts';
import { proxyRows } from './proxy.ts';
import { proxyHttpRows } from './proxy-http.ts';
import { raftFaultRows } from './raft-faults.ts';
import { raftLargeRows } from './raft-large.ts';
import { raftLoadRows } from './raft-load.ts';
import { raftRestartRows } from './raft-restart.ts';
import { sdkRows } from './sdk.ts';
import { snapshotRows } from './snapshot.ts';

export const ROWS: readonly Row[] = [
  ...agentRows,
  ...httpRows,
  ...aclRows,
  ...catalogRows,
  ...proxyRows,
  ...proxyHttpRows,
  ...sdkRows,
  ...raftLoadRows,
  ...raftLargeRows,
  ...raftFaultRows,
  ...snapshotRows,
  ...clientRows,
  ...clientWatcherRows,
];

/** Rows that take minutes, and only run when they are named. */
export const LONG_ROWS: readonly Row[] = raftRestartRows;
