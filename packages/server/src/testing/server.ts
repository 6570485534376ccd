import { seededRandom, silentMetrics } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { createServerConfig, type ServerConfig } from '../config.ts';
import { createServer, type Server, type ServerDeps } from '../server.ts';

export interface TestServer extends Server {
  readonly clock: FakeClock;
  readonly logger: MemoryLogger;
}

/** A started server in memory, with a fake clock and seeded randomness. The test has to stop it. */
export async function createTestServer(config: Partial<ServerConfig> = {}, deps: Partial<ServerDeps> = {}): Promise<TestServer> {
  const clock = new FakeClock();
  const logger = new MemoryLogger();
  const metrics = silentMetrics;
  const server = createServer(createServerConfig({ nodeId: '00000000-0000-0000-0000-000000000001', ...config }), {
    clock,
    logger,
    metrics,
    random: seededRandom(1),
    ...deps,
  });
  await server.start();
  return { ...server, clock, logger };
}
