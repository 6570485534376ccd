export { FakeClock } from './clock.ts';
export { EventHeap, type Timed } from './event-heap.ts';
export { freePort, freePortRange, freePorts } from '../system/free-ports.ts';
export { MemoryLogger, type LogLine } from './logger.ts';
export { seededRandom } from '../ports/random.ts';
export { SteadyClock } from './steady-clock.ts';
export { type FakeThread, FakeThreads } from './threads.ts';
export { VirtualTime } from './virtual-time.ts';
