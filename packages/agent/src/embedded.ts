import { joinHostPort } from '@lictor/base';
import { type FetchedLayer, NOTHING_REQUESTED, type RuntimeConfig, systemLoadEnvironment } from '@lictor/config/internal';
import type { CaProviderFactory } from '@lictor/pki/internal';
import { LogHub } from '@lictor/telemetry';
import { loadAgentConfig } from './load-config.ts';
import { startProcessAgent } from './process-agent.ts';
import type { ServerTiming } from './role/role.ts';
import type { SettingsSource } from './settings/source.ts';
import { REAL_SYSTEM, type SystemAdapters } from './system-adapters.ts';

export interface EmbeddedAgentOptions {
  /** Configuration texts in HCL, as in files. Later texts take precedence, and a reload reads the list again. */
  readonly hcl: readonly string[];
  /** Supplies settings, such as the gossip key, before gossip starts. It needs a `data_dir`. Default: `hcl` is all there is. */
  readonly settingsSource?: SettingsSource;
  /** Cancels a start that waits for settings or for a first certificate. Default: the start waits without a limit. */
  readonly signal?: AbortSignal;
  /** Overrides the timing that the configuration gives a server. Default: that of `performance.raft_multiplier`. */
  readonly serverTiming?: ServerTiming;
  /**
   * Factories of certificate authorities besides the built-in `consul`, by the name that `connect.ca_provider` selects. Every server of the
   * cluster needs the same ones. Default: none.
   */
  readonly caProviders?: ReadonlyMap<string, CaProviderFactory> | undefined;
  /** Replaces the clock, the network links or the disks that the agent uses. Default: those of this machine. */
  readonly machine?: Partial<SystemAdapters>;
  /** Gets each line of the log, with its line end. Default: the log is discarded. */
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

/** Starts an agent in this process. @throws InputError, LictorError */
export async function startEmbeddedAgent({ hcl, machine: given, onLog, ...options }: EmbeddedAgentOptions): Promise<EmbeddedAgent> {
  const environment = { ...systemLoadEnvironment, caProviderNames: [...(options.caProviders?.keys() ?? [])] };
  const load = (runningNodeId?: string, fetched?: FetchedLayer): RuntimeConfig =>
    loadAgentConfig({ ...NOTHING_REQUESTED, hclFragments: hcl, fetched }, environment, runningNodeId);
  const config = load();
  const machine = { ...REAL_SYSTEM, ...given };
  const writers = onLog === undefined ? [] : [{ write: onLog, flush: () => undefined }];
  const logs = new LogHub({ level: config.log.level, json: config.log.json, writers, clock: machine.clock });
  const running = await startProcessAgent({
    ...options,
    config,
    logs,
    logger: logs.logger('agent'),
    loadConfig: (fetched) => load(config.nodeId, fetched),
    onReload: () => undefined,
    machine,
  });
  // Joining goes on in the background, because the members to join may start later.
  void running.joined;
  // The server has logged the reason. The program goes on, so the agent stops instead of the process.
  void running.failed?.then(() => running.stop());
  const [listen] = config.httpListen;
  return {
    nodeName: config.nodeName,
    httpAddress: listen !== undefined && 'host' in listen ? `http://${joinHostPort(listen.host, listen.port)}` : '',
    leave: () => running.agent.lifecycle.leave(),
    stop: () => running.stop(),
  };
}
