export { type EventDeps, AgentUserEvents, fireInPool, indexOfEvents } from './events.ts';
