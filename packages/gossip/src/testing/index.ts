export { MemoryNetwork } from '../driver/testing/memory-network.ts';
export { addressOf, isConverged, type Observation, SimCluster, type SimOptions, stateAt } from './sim-cluster.ts';
export { type SimCore, SimNode, type Traffic } from './sim-node.ts';
export { FAST_NETWORK, type NetworkOptions, SimNetwork } from './sim-network.ts';
export { VirtualTime } from '@lictor/base/testing';
