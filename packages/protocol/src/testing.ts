// The implementations of the ports that a test controls, and TCP ports that no other test uses.
export {
  FakeClock,
  freePort,
  freePortRange,
  freePorts,
  type LogLine,
  MemoryLogger,
  SteadyClock,
  seededRandom,
  VirtualTime,
} from '@lictor/base/testing';
