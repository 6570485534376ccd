import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { errorCodeOf, messageOf } from '@lictor/base';

/** Writes a process's id to the file, unless the path is empty. @throws Error when the path is a folder or cannot be written */
export function writePidFile(path: string, pid = process.pid): void {
  if (path === '') return;
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) throw new Error(`${path} is a directory`);
  try {
    writeFileSync(path, String(pid), { mode: 0o644 });
  } catch (error) {
    throw new Error(`Could not open pid file: ${messageOf(error)}`, { cause: error });
  }
}

/**
 * Writes this process's id before it has started, unless the file names a running process. That process may hold the ports, and then this
 * start fails. The caller writes the file once it has started, because the id may also be an old one that another program has now.
 */
export function claimPidFile(path: string): void {
  if (path !== '' && !namesRunningProcess(path)) writePidFile(path);
}

function namesRunningProcess(path: string): boolean {
  try {
    const pid = Number(readFileSync(path, 'utf8'));
    return pid > 0 && process.kill(pid, 0);
  } catch (error) {
    return errorCodeOf(error) === 'EPERM';
  }
}

/** Removes the file unless it has the id of a later process. */
export function removePidFile(path: string): void {
  if (path === '') return;
  try {
    if (readFileSync(path, 'utf8').trim() === String(process.pid)) rmSync(path, { force: true });
  } catch {
    // The file is gone or cannot be read, and the process is exiting either way.
  }
}
