export type { Cluster } from './cluster.ts';
export { findServingNodes, removeMigrationState } from './lifecycle.ts';
export { assessFiles } from './plan/assess-files.ts';
export { assessInventory } from './plan/assess-inventory.ts';
export { type PlanFinding, VERDICTS } from './plan/finding.ts';
export { readInventory } from './plan/inventory.ts';
export { openSync } from './sync.ts';
export { describeProblem } from './task.ts';
