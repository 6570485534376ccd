// A release has exported these names from `@lictor/server/internal`, so they go on working. New code does not use them.
export {
  /** @deprecated Use `HeartbeatTransport`. */
  type HeartbeatTransport as GreetingTransport,
} from './cluster/discovery.ts';
export {
  /** @deprecated Use `decodeHeartbeat`. */
  decodeHeartbeat as decodeGreeting,
  /** @deprecated Use `encodeHeartbeat`. */
  encodeHeartbeat as encodeGreeting,
} from './cluster/heartbeat-codec.ts';
export type {
  /** @deprecated Use `ServerHeartbeat`. */
  ServerHeartbeat as Greeting,
} from './cluster/member-table.ts';
export {
  /** @deprecated Use `RaftStateMachine`. */
  RaftStateMachine as FsmMachine,
} from './consensus/state-machine.ts';
