import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type Clock, errorCodeOf, type Logger, type Timer } from '@lictor/base';
import type { Agent } from '@lictor/client-agent/internal';
import { LictorError } from '@lictor/protocol/internal';
import type { ConfigLoader } from './config-loader.ts';

/** How often the files are compared with their last state. */
const INTERVAL_MS = 1_000;

/**
 * Implements `auto_reload_config`: reloads the agent when a configuration file changes, or a secret, certificate or key that another
 * program renews.
 * @returns a function that stops watching the files
 */
export function autoReload(loader: ConfigLoader, agent: Agent, clock: Clock, logger: Logger): () => void {
  const paths = (): readonly string[] => {
    const { http, grpc, internalRpcTls } = agent.config();
    const pairs = [http, grpc.tls, internalRpcTls].flatMap(({ certFile, keyFile }) => [certFile, keyFile]);
    return [...loader.paths(), ...new Set(pairs.filter((file) => file !== ''))];
  };
  let known = describeFiles(paths());
  let timer: Timer;
  const reloadIfChanged = async (): Promise<void> => {
    const current = describeFiles(paths());
    if (current === known) return;
    known = current;
    logger.debug('auto-reload config triggered');
    await agent.lifecycle.reload();
  };
  const check = (): void => {
    timer = clock.setTimer(INTERVAL_MS, check);
    reloadIfChanged().catch((error: unknown) => logger.error('error loading config', { error: LictorError.from(error).message }));
  };
  timer = clock.setTimer(INTERVAL_MS, check);
  return () => timer.cancel();
}

/**
 * Describes files, and the files of folders, by name, inode, size and time of change. A file that was replaced by a rename has another inode,
 * and one whose permissions were mended has another time.
 */
function describeFiles(paths: readonly string[]): string {
  return paths.flatMap((path) => describePath(path)).join('\n');
}

function describePath(path: string, isInFolder = false): string[] {
  try {
    const found = statSync(path);
    if (!found.isDirectory()) return [`${path} ${found.ino} ${found.size} ${found.ctimeMs}`];
    const names = isInFolder ? [] : readdirSync(path).sort();
    return names.flatMap((name) => describePath(join(path, name), true));
  } catch (error) {
    // One path that cannot be read must not hide the changes of the others.
    return isInFolder ? [] : [`${path} ${errorCodeOf(error)}`];
  }
}
