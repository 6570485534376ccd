import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '@lictor/base/system';
import { freePorts } from '@lictor/base/testing';
import { NOTHING_REQUESTED, systemLoadEnvironment } from '@lictor/config/internal';
import { LogHub } from '@lictor/telemetry';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { loadAgentConfig } from './load-config.ts';
import { type ProcessAgent, startProcessAgent } from './process-agent.ts';

describe('an agent that is asked to stop before it runs', () => {
  let dataDir: string;
  beforeEach(() => (dataDir = mkdtempSync(join(tmpdir(), 'lictor-process-agent-'))));
  afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

  async function start(hcl: string): Promise<ProcessAgent> {
    const [http = 0, serf = 0, server = 0] = await freePorts(3);
    const common = `data_dir = ${JSON.stringify(dataDir)} bind_addr = "127.0.0.1" client_addr = "127.0.0.1"
      ports { http = ${http} serf_lan = ${serf} serf_wan = -1 server = ${server} dns = -1 grpc_tls = -1 }`;
    const config = loadAgentConfig({ ...NOTHING_REQUESTED, hclFragments: [common, hcl] }, systemLoadEnvironment);
    const logs = new LogHub({ level: 'error', json: false, writers: [], clock: systemClock });
    const options = { config, logs, logger: logs.logger('agent'), loadConfig: () => config, onReload: () => undefined };
    return startProcessAgent({ ...options, signal: AbortSignal.abort() });
  }

  it('does not wait for a certificate from the servers', async () => {
    await expect(start('auto_encrypt { tls = true }')).rejects.toMatchObject({ code: 'cancelled' });
  });

  it('can be stopped in order as a server, whose log is open by then', async () => {
    const agent = await start('server = true bootstrap = true');
    await expect(agent.stop()).resolves.toBeUndefined();
  });
});
