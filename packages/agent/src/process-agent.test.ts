import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '@lictor/base/system';
import { freePorts } from '@lictor/base/testing';
import { NOTHING_REQUESTED, systemLoadEnvironment } from '@lictor/config/internal';
import { createTestCa } from '@lictor/pki/testing';
import { LogHub } from '@lictor/telemetry';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { loadAgentConfig } from './load-config.ts';
import { type ProcessAgent, startProcessAgent } from './process-agent.ts';

let dataDir: string;
beforeEach(() => (dataDir = mkdtempSync(join(tmpdir(), 'lictor-process-agent-'))));
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

async function start(hcl: string, reloadedHcl = hcl): Promise<ProcessAgent> {
  const [http = 0, serf = 0, server = 0] = await freePorts(3);
  const common = `data_dir = ${JSON.stringify(dataDir)} bind_addr = "127.0.0.1" client_addr = "127.0.0.1"
      ports { http = ${http} serf_lan = ${serf} serf_wan = -1 server = ${server} dns = -1 grpc_tls = -1 }`;
  const load = (text: string) => loadAgentConfig({ ...NOTHING_REQUESTED, hclFragments: [common, text] }, systemLoadEnvironment);
  const logs = new LogHub({ level: 'error', json: false, writers: [], clock: systemClock });
  const options = { config: load(hcl), logs, logger: logs.logger('agent'), loadConfig: () => load(reloadedHcl), onReload: () => undefined };
  return startProcessAgent({ ...options, signal: AbortSignal.abort() });
}

describe('an agent that is asked to stop before it runs', () => {
  it('does not wait for a certificate from the servers', async () => {
    await expect(start('auto_encrypt { tls = true }')).rejects.toMatchObject({ code: 'cancelled' });
  });

  it('can be stopped in order as a server, whose log is open by then', async () => {
    const agent = await start('server = true bootstrap = true');
    await expect(agent.stop()).resolves.toBeUndefined();
  });
});

describe('a reload with TLS settings that the RPC port refuses', () => {
  it('changes nothing', async () => {
    const nowMs = Date.now();
    const ca = await createTestCa({ nowMs });
    const { certPem, keyPem } = await ca.issue(ca.serviceId('agent'), { notBeforeMs: nowMs, notAfterMs: nowMs + 3_600_000 });
    const file = (option: string, pem: string): string => {
      writeFileSync(join(dataDir, option), pem);
      return `${option} = ${JSON.stringify(join(dataDir, option))}`;
    };
    const server = `server = true bootstrap = true verify_outgoing = true ${file('ca_file', ca.rootPem)}`;
    const started = await start(
      `${server} ${file('cert_file', certPem)} ${file('key_file', keyPem)}`,
      `${server} service { name = "web" }`,
    );
    await using _stopping = { [Symbol.asyncDispose]: () => started.stop() };
    await expect(started.agent.lifecycle.reload()).rejects.toThrow('requires a Cert and Key');
    expect(started.agent.services.list().size).toBe(0);
  });
});
