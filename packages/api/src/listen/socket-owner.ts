import { chownSync, readFileSync } from 'node:fs';

/** chown(2) leaves an ID of -1 as it is. */
const UNCHANGED = -1;

/** Gives a socket to a user and a group, each a number or a name. @throws Error for an unknown name, or when this process may not */
export function setSocketOwner(path: string, user: string | undefined, group: string | undefined): void {
  if (user !== undefined || group !== undefined) chownSync(path, idOf(user, '/etc/passwd'), idOf(group, '/etc/group'));
}

/** Node cannot look names up. Both files have the name in their first column and the ID in the third. */
function idOf(name: string | undefined, file: string): number {
  if (name === undefined) return UNCHANGED;
  if (/^\d+$/.test(name)) return Number(name);
  const row = readFileSync(file, 'utf8')
    .split('\n')
    .find((line) => line.startsWith(`${name}:`));
  if (row === undefined) throw new Error(`${file} has no ${JSON.stringify(name)}`);
  return Number(row.split(':')[2]);
}
