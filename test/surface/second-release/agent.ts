// An agent inside another program, started in both ways that `@lictor/agent` offers.
import { deepEqual, equal, throws } from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  agentEnvironment,
  type EmbeddedAgent,
  loadAgentConfig,
  type ProcessAgent,
  type ProcessAgentOptions,
  type ServerTiming,
  startEmbeddedAgent,
  startProcessAgent,
} from '@lictor/agent';
import { ConfigError, LogHub, NOTHING_REQUESTED, type RuntimeConfig } from '@lictor/client-agent';
import { NO_TOKEN } from '@lictor/protocol';
import { systemClock } from '@lictor/protocol/system';
import { freePorts } from '@lictor/protocol/testing';
import { createClient, watch } from '@lictor/sdk';

const [serverHttp = 0, serverRpc = 0, serverGossip = 0, clientHttp = 0, clientGossip = 0] = await freePorts(5);
const folder = mkdtempSync(join(tmpdir(), 'lictor-second-release-'));
const common = (name: string): string =>
  `node_name = "${name}" data_dir = ${JSON.stringify(join(folder, name))} bind_addr = "127.0.0.1"
   ports { dns = -1 serf_wan = -1 grpc = -1 grpc_tls = -1 }`;

// A server from texts.
const serverTiming: ServerTiming = { raftTiming: { heartbeatMs: 30, electionTimeoutMs: 300, leaseMs: 150 } };
const server: EmbeddedAgent = await startEmbeddedAgent({
  hcl: [common('server'), `server = true bootstrap = true ports { http = ${serverHttp} server = ${serverRpc} serf_lan = ${serverGossip} }`],
  serverTiming,
});

// A client agent from a configuration that the program loads, with a log of its own.
const load = (...hclFragments: string[]): RuntimeConfig => loadAgentConfig({ ...NOTHING_REQUESTED, hclFragments }, agentEnvironment);
throws(() => load('no_such_key = 1'), ConfigError);
const config = load(
  common('client'),
  `retry_join = ["127.0.0.1:${serverGossip}"] ports { http = ${clientHttp} serf_lan = ${clientGossip} }
   service { name = "web" port = 8080 }`,
);
const lines: string[] = [];
const writers = [{ write: (line: string) => void lines.push(line), flush: () => undefined }];
const logs = new LogHub({ level: config.log.level, json: false, writers, clock: systemClock });
const reloaded: string[] = [];
const options: ProcessAgentOptions = {
  config,
  logs,
  logger: logs.logger('agent'),
  loadConfig: () => config,
  onReload: ({ nodeName }) => void reloaded.push(nodeName),
};
const running: ProcessAgent = await startProcessAgent(options);
equal(await running.joined, true);

const client = createClient({ address: server.httpAddress });
for await (const { value: instances } of watch((query) => client.health.service('web', query))) if (instances.length > 0) break;
const leaf = await running.agent.cache.get('ConnectCA.Leaf', { service: 'web' }, { token: NO_TOKEN });
equal(leaf.value.Service, 'web');
await running.agent.lifecycle.reload();
deepEqual(reloaded, ['client']);
equal(lines.length > 0, true);

await client.close();
await running.stop();
await server.stop();
rmSync(folder, { recursive: true, force: true });
