export { findConsul } from './agents.ts';
export { checkHistory } from './linearizability/check-history.ts';
export { explainFailure } from './linearizability/explain.ts';
export { checkFencing, type LockHold } from './linearizability/fencing.ts';
export type { Call, CallResult, Operation, Outcome } from './linearizability/operation.ts';
