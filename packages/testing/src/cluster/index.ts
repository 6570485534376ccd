import '@lictor/protocol/internal/check-node';

export type { DiskFault } from './faults/disk.ts';
export { Faults } from './faults/faults.ts';
export { ManualClock } from './manual-clock.ts';
export { type ClusterOptions, LocalCluster, startCluster } from './start-cluster.ts';
export { type ServiceDefinition, TestAgent, type TestService } from './test-agent.ts';
