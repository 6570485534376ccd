import { join } from 'node:path';
import { loadAgentConfig, startProcessAgent } from '@lictor/agent/internal';
import { systemClock } from '@lictor/base/system';
import { NOTHING_REQUESTED, systemLoadEnvironment } from '@lictor/config/internal';
import { NO_TOKEN, type ProxySnapshot } from '@lictor/protocol/internal';
import { LogHub } from '@lictor/telemetry';
import type { TestAgent } from '../../support/agent.ts';
import { freePorts } from '../../support/process.ts';

/** A client agent in the test's process. It shows the snapshots that agents make for Envoy, which no endpoint returns. */
export interface SnapshotAgent {
  /** The present snapshot of a proxy that is registered with the server's agent. */
  of(proxyId: string): Promise<ProxySnapshot>;
  stop(): Promise<void>;
}

export async function startSnapshotAgent(server: TestAgent): Promise<SnapshotAgent> {
  const [gossipPort] = await freePorts(1);
  const hcl = `
    node_name = "snapshots"
    data_dir = ${JSON.stringify(join(server.folder, 'snapshot-agent'))}
    bind_addr = "127.0.0.1"
    retry_join = ["127.0.0.1:${server.ports['serf-lan']}"]
    ports { serf_lan = ${gossipPort} http = -1 dns = -1 }`;
  const config = loadAgentConfig({ ...NOTHING_REQUESTED, hclFragments: [hcl] }, systemLoadEnvironment);
  const logs = new LogHub({ level: config.log.level, json: false, writers: [], clock: systemClock });
  const running = await startProcessAgent({
    config,
    logs,
    logger: logs.logger('agent'),
    loadConfig: () => config,
    onReload: () => undefined,
  });
  await running.joined;
  const catalogNode = (await server.json<{ Config: { NodeName: string } }>('/v1/agent/self')).Config.NodeName;

  const of = async (ProxyID: string): Promise<ProxySnapshot> => {
    const done = new AbortController();
    const first = Promise.withResolvers<ProxySnapshot>();
    const options = {
      token: NO_TOKEN,
      signal: done.signal,
      noGapsUntil: done.signal,
      mayRepresent: () => true,
      isEnvoy: true,
      catalogNode,
    };
    running.agent.proxySnapshots.follow({ ProxyID, Service: '', Upstreams: [] }, options, first.resolve).catch(first.reject);
    return first.promise.finally(() => done.abort());
  };
  return { of, stop: () => running.stop() };
}
