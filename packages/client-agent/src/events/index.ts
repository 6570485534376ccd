export { type EventDeps, AgentUserEvents, fireInPool } from './events.ts';
