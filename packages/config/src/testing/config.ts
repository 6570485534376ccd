import { loadConfig, NOTHING_REQUESTED } from '../load.ts';
import { completeConfig, type RuntimeConfig as ReleasedConfig } from '../released.ts';
import type { RuntimeConfig } from '../runtime-config.ts';
import { systemLoadEnvironment } from '../system.ts';

/** The defaults of -dev on loopback and free ports, with a test's own changes. */
export function createTestConfig(overrides: Partial<ReleasedConfig> = {}): RuntimeConfig {
  const loaded = loadConfig({ ...NOTHING_REQUESTED, isDevMode: true }, systemLoadEnvironment);
  const loopback = { host: '127.0.0.1', port: 0 };
  return completeConfig({
    ...loaded,
    nodeName: 'test',
    nodeId: 'b7954a44-6b47-d167-ce15-bd81dcdc2d54',
    httpListen: [loopback],
    httpsListen: [],
    grpcListen: [loopback],
    grpcTlsListen: [],
    dnsListen: [loopback],
    ...overrides,
  });
}
