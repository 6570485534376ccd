import { joinHostPort } from '@lictor/base';
import { LogHub } from '@lictor/client-agent/internal';
import { NOTHING_REQUESTED, type RuntimeConfig, systemLoadEnvironment } from '@lictor/config';
import { loadAgentConfig } from './load-config.ts';
import { startProcessAgent } from './process-agent.ts';
import { type SystemAdapters, REAL_SYSTEM } from './system-adapters.ts';
import type { ServerTiming } from './role/role.ts';

export interface EmbeddedAgentOptions {
  /** Configuration texts in HCL, as in files. */
  readonly hcl: readonly string[];
  /** Overrides the timing that the configuration gives a server. */
  readonly serverTiming?: ServerTiming;
  /** Replaces parts of this machine: its clock, links or disks. */
  readonly machine?: Partial<SystemAdapters>;
  /** Gets each line of the log. */
  readonly onLog?: (line: string) => void;
}

/** An agent inside another program, such as a test. */
export interface EmbeddedAgent {
  readonly nodeName: string;
  /** The API's address: `http://ip:port`. */
  readonly httpAddress: string;
  /** Leaves the cluster for good. The agent still has to be stopped. */
  leave(): Promise<void>;
  /** Ends the agent. The other members see it as failed unless it left before. */
  stop(): Promise<void>;
}

/** Starts an agent in this process. @throws ConfigError, LictorError */
export async function startEmbeddedAgent({ hcl, serverTiming, machine: given, onLog }: EmbeddedAgentOptions): Promise<EmbeddedAgent> {
  const load = (runningNodeId?: string): RuntimeConfig =>
    loadAgentConfig({ ...NOTHING_REQUESTED, hclFragments: hcl }, systemLoadEnvironment, runningNodeId);
  const config = load();
  const machine = { ...REAL_SYSTEM, ...given };
  const writers = onLog === undefined ? [] : [{ write: onLog, flush: () => undefined }];
  const logs = new LogHub({ level: config.log.level, json: config.log.json, writers, clock: machine.clock });
  const running = await startProcessAgent({
    config,
    logs,
    logger: logs.logger('agent'),
    loadConfig: () => load(config.nodeId),
    onReload: () => undefined,
    machine,
    ...(serverTiming !== undefined && { serverTiming }),
  });
  // Joining goes on in the background, because the members to join may start later.
  void running.joined;
  const [listen] = config.httpListen;
  return {
    nodeName: config.nodeName,
    httpAddress: listen !== undefined && 'host' in listen ? `http://${joinHostPort(listen.host, listen.port)}` : '',
    leave: () => running.agent.lifecycle.leave(),
    stop: () => running.stop(),
  };
}
