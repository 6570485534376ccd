// The program of an agent's worker threads. It is a file of its own, so that the bundle gives it no more of the agent than it needs.
export { runListenerThread as run } from '@lictor/agent/internal';
