import { joinHostPort } from '@lictor/base';
import { LogHub } from '@lictor/client-agent/internal';
import { NOTHING_REQUESTED, type RuntimeConfig, systemLoadEnvironment } from '@lictor/config';
import type { CaProviderFactory } from '@lictor/pki';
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
  /**
   * Factories of certificate authorities besides the built-in `consul`, by the name that `connect.ca_provider` selects. Every server of the
   * cluster needs the same ones. Default: none.
   */
  readonly caProviders?: ReadonlyMap<string, CaProviderFactory> | undefined;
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
export async function startEmbeddedAgent(options: EmbeddedAgentOptions): Promise<EmbeddedAgent> {
  const { hcl, serverTiming, machine: given, caProviders, onLog } = options;
  const environment = { ...systemLoadEnvironment, caProviderNames: [...(caProviders?.keys() ?? [])] };
  const load = (runningNodeId?: string): RuntimeConfig =>
    loadAgentConfig({ ...NOTHING_REQUESTED, hclFragments: hcl }, environment, runningNodeId);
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
    caProviders,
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
