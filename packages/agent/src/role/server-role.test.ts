import { loadConfig, NOTHING_REQUESTED, systemLoadEnvironment } from '@lictor/config/internal';
import { createServerConfig, DEFAULT_SERVER_CONFIG } from '@lictor/server/internal';
import { describe, expect, it } from 'vitest';

const HCL = 'server = true bootstrap = true bind_addr = "127.0.0.1" data_dir = "/data" node_name = "server" ports { grpc_tls = -1 }';

describe('the settings of a server in the configuration of an agent', () => {
  const config = loadConfig({ ...NOTHING_REQUESTED, hclFragments: [HCL] }, systemLoadEnvironment);

  it('are all known to the server', () => {
    expect(Object.keys(config.serverSettings).filter((name) => !(name in DEFAULT_SERVER_CONFIG))).toEqual([]);
  });

  it('have the same defaults as those of a server without an agent', () => {
    const own = createServerConfig({ ...config, ...config.serverSettings, network: null, dataDir: null });
    expect(own).toEqual(DEFAULT_SERVER_CONFIG);
  });
});
