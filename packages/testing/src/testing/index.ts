// The tests outside this package import these.
export { agentConfig } from '../cluster/agent-config.ts';
export { relayCount } from '../cluster/faults/faults.ts';
export { Link, Links } from '../cluster/faults/links.ts';
export { RelayedConnection } from '../cluster/faults/relayed-connection.ts';
export { CALM_TIMING, QUICK_TIMING } from '../cluster/test-agent.ts';
export { aclConfig } from '../settings.ts';
