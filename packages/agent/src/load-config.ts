import { statSync } from 'node:fs';
import { systemRandom } from '@lictor/base/system';
import {
  checkNodeId,
  deriveHostNodeId,
  loadConfig,
  type LoadEnvironment,
  type LoadRequest,
  resolveNodeId,
  type RuntimeConfig,
  systemLoadEnvironment,
  type TlsConfig,
} from '@lictor/config/internal';
import { InputError, LictorError } from '@lictor/protocol/internal';
import { checkKeyrings } from './gossip/keyrings.ts';
import { ownFolderOf, takeOver } from './takeover.ts';

type StartConfig = Pick<RuntimeConfig, 'pidFile' | 'nodeId' | 'dataDir' | 'gossip'>;

/** The environment in which `agent` and `validate` load a configuration, so that both refuse the same ones. */
export const agentEnvironment: LoadEnvironment<TlsConfig & StartConfig> = { ...systemLoadEnvironment, checkStart };

/**
 * Loads the configuration with the node's id, which the first start of an agent creates. A reload keeps the id of the running agent.
 * In a `data_dir` of Consul, a start takes over what Consul's agent has left, and `dataDir` is the folder with Lictor's own files.
 * @throws InputError
 */
export function loadAgentConfig(request: LoadRequest, environment: LoadEnvironment, runningNodeId?: string): RuntimeConfig {
  const config = loadConfig(request, environment);
  const dataDir = config.dataDir === null ? null : ownFolderOf(config.dataDir);
  const notes = config.dataDir !== null && runningNodeId === undefined ? takeOver(config.dataDir) : [];
  const ofHost = config.usesHostNodeId ? deriveHostNodeId() : undefined;
  const nodeId = runningNodeId ?? resolveNodeId(config.nodeId, dataDir, systemRandom, ofHost);
  return Object.freeze({ ...config, dataDir, nodeId, warnings: Object.freeze([...config.warnings, ...notes]) });
}

/**
 * Refuses an unusable PID file, node ID or keyring during the load, when the error can still name the file and line. @throws InputError
 */
function checkStart(config: StartConfig): void {
  if (config.pidFile !== '' && statSync(config.pidFile, { throwIfNoEntry: false })?.isDirectory() === true) {
    throw new InputError(`pid_file ${JSON.stringify(config.pidFile)} is a directory`, { key: 'pid_file' });
  }
  checkNodeId(config.nodeId, config.dataDir);
  try {
    checkKeyrings(config);
  } catch (error) {
    throw new InputError(LictorError.from(error).message, {}, { cause: error });
  }
}
