// The implementations of the ports that a test controls, and TCP ports that no other test uses.
export { FakeClock, freePortRange, freePorts, type LogLine, MemoryLogger, SteadyClock, VirtualTime } from '@lictor/base/testing';
export { freePort } from '@lictor/base/system';
export { seededRandom } from '@lictor/base';
