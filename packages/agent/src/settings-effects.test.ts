import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@lictor/base/testing';
import { deriveHostNodeId, NOTHING_REQUESTED, systemLoadEnvironment } from '@lictor/config/internal';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { startEmbeddedAgent } from './embedded.ts';
import { loadAgentConfig } from './load-config.ts';

const folder = mkdtempSync(join(tmpdir(), 'lictor-effects-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const dataDir = (): string => `data_dir = "${mkdtempSync(join(folder, 'data-'))}" bind_addr = "127.0.0.1"`;

/** Starts an agent without a cluster. */
async function start(hcl: string): Promise<{ readonly url: string; readonly log: string[] }> {
  const [http, server, serf] = await freePorts(3);
  const ports = `ports { http = ${http} server = ${server} serf_lan = ${serf} serf_wan = -1 dns = -1 grpc = -1 grpc_tls = -1 }`;
  const log: string[] = [];
  const agent = await startEmbeddedAgent({ hcl: [dataDir(), ports, hcl], onLog: (line) => void log.push(line) });
  onTestFinished(() => agent.stop());
  return { url: `http://127.0.0.1:${http}/v1`, log };
}

describe('a real agent', () => {
  it('stores a key with unprintable characters with disable_http_unprintable_char_filter', async () => {
    const { url } = await start('server = true bootstrap = true disable_http_unprintable_char_filter = true');
    await fetch(`${url}/kv/a%01b`, { method: 'PUT', body: 'x' });
    expect(await (await fetch(`${url}/kv/?keys`)).json()).toEqual(['a\u0001b']);
  });

  it('tells other members of advertise_reconnect_timeout', async () => {
    const { url } = await start('advertise_reconnect_timeout = "90s"');
    expect(await (await fetch(`${url}/agent/members`)).json()).toMatchObject([{ Tags: { rc_tm: '1m30s' } }]);
  });

  it.runIf(process.getuid?.() === 0 && process.platform === 'linux')('gives its socket to unix_sockets.user and .group', async () => {
    const path = join(folder, 'owned.sock');
    await start(`addresses { http = "unix://${path}" } unix_sockets { user = "nobody" group = "4242" mode = "660" }`);
    const { uid, gid, mode } = statSync(path);
    expect([uid, gid, mode & 0o777]).toEqual([65_534, 4242, 0o660]);
  });

  it('runs with an unknown unix_sockets.user, and says so', async () => {
    const { log } = await start(`addresses { http = "unix://${join(folder, 'own.sock')}" } unix_sockets { user = "no-such-user" }`);
    expect(log.join('')).toMatch(/unix_sockets.user and .group cannot be applied.*\/etc\/passwd has no/);
  });

  it.runIf(deriveHostNodeId() !== undefined)("has the host's node ID only with disable_host_node_id = false", () => {
    const idWith = (hcl: string): string =>
      loadAgentConfig({ ...NOTHING_REQUESTED, hclFragments: [dataDir(), hcl] }, systemLoadEnvironment).nodeId;
    expect(idWith('disable_host_node_id = false')).toBe(deriveHostNodeId());
    expect(idWith('disable_host_node_id = true')).not.toBe(deriveHostNodeId());
  });
});
