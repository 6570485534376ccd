import { chownSync, existsSync, globSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { freePorts, missingPrograms, run, TestProcess } from './process.ts';

/** A database server on 127.0.0.1, with its data in a temporary folder. */
export interface Database {
  readonly port: number;
  stop(): Promise<void>;
}

interface Launch {
  readonly command: readonly string[];
  readonly ready: RegExp;
  /** The signal that ends the server although it has clients. Default: SIGTERM. */
  readonly stopSignal?: NodeJS.Signals;
}

export const ACCOUNT = { user: 'shop', password: 'of-the-test' };
/** PostgreSQL refuses to run as root, so root starts the servers as the user that owns nothing. */
const UNPRIVILEGED_ID = 65_534;
const IS_ROOT = process.getuid?.() === 0;
/** Debian keeps PostgreSQL's and MariaDB's servers off a user's PATH. */
const FOLDERS = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin', ...globSync('/usr/lib/postgresql/*/bin')];
const [POSTGRES, REDIS, MARIADB] = [locate('postgres'), locate('redis-server'), locate('mariadbd')];

/** Returns the servers that are not installed, for `skipIf`. In CI a missing one is an error. */
export function missingDatabases(): string[] {
  return missingPrograms(POSTGRES, REDIS, MARIADB);
}

/** Starts PostgreSQL with the database `postgres`, and `ACCOUNT` as its only user. */
export function startPostgres(): Promise<Database> {
  return start(async (folder, port) => {
    const [data, passwordFile] = [join(folder, 'data'), join(folder, 'password')];
    writeFileSync(passwordFile, ACCOUNT.password);
    const flags = ['--no-sync', '--no-locale', '--auth=scram-sha-256', `--username=${ACCOUNT.user}`, `--pwfile=${passwordFile}`];
    const { code, stderr } = await run(...unprivileged([join(dirname(realpathSync(POSTGRES)), 'initdb'), ...flags, data]), { cwd: folder });
    if (code !== 0) throw new Error(`initdb has failed: ${stderr}`);
    const command = [POSTGRES, '-D', data, '-F', '-h', '127.0.0.1', '-p', String(port), '--unix_socket_directories=', '--jit=off'];
    return { command, ready: /ready to accept connections/, stopSignal: 'SIGINT' };
  });
}

export function startRedis(): Promise<Database> {
  return start((_, port) => ({ command: [REDIS, '--bind', '127.0.0.1', '--port', String(port), '--save', ''], ready: /Ready to accept/ }));
}

/** Starts MariaDB without its tables of users, which take seconds to create. It accepts any account. */
export function startMariaDb(): Promise<Database> {
  return start((folder, port) => {
    const files = [`--datadir=${folder}`, `--tmpdir=${folder}`, `--socket=${join(folder, 'socket')}`, `--pid-file=${join(folder, 'pid')}`];
    const settings = ['--skip-grant-tables', '--skip-name-resolve', '--innodb=OFF', '--default-storage-engine=Aria'];
    const command = [MARIADB, '--no-defaults', ...files, ...settings, '--bind-address=127.0.0.1', `--port=${port}`];
    return { command, ready: /ready for connections/ };
  });
}

async function start(prepare: (folder: string, port: number) => Launch | Promise<Launch>): Promise<Database> {
  const [port = 0] = await freePorts(1);
  const folder = mkdtempSync(join(tmpdir(), 'lictor-database-'));
  let stopServer: (() => Promise<unknown>) | undefined;
  const stop = async (): Promise<void> => {
    await stopServer?.();
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  try {
    if (IS_ROOT) chownSync(folder, UNPRIVILEGED_ID, UNPRIVILEGED_ID);
    const { command, ready, stopSignal = 'SIGTERM' } = await prepare(folder, port);
    const server = new TestProcess(...unprivileged(command), { cwd: folder });
    stopServer = () => server.stop(stopSignal);
    await server.waitFor(ready);
    return { port, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

function unprivileged([program = '', ...args]: readonly string[]): [program: string, args: string[]] {
  if (!IS_ROOT) return [program, args];
  return ['setpriv', [`--reuid=${UNPRIVILEGED_ID}`, `--regid=${UNPRIVILEGED_ID}`, '--clear-groups', program, ...args]];
}

function locate(name: string): string {
  return FOLDERS.map((folder) => join(folder, name)).find((file) => existsSync(file)) ?? name;
}
