import { randomInt } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { BIN } from '../../support/control-plane.ts';
import { ROOT, run, until } from '../../support/process.ts';

const COMMAND_MS = 1_200_000;
export const PATIENT = { timeoutMs: 240_000, retryErrors: true };

/** conda-forge installs Compose as a program, not as a plugin of `docker`. */
const PRELUDE = `docker() {
  if [ "$1" = compose ] && [ -x '${BIN}/docker-compose' ]; then docker-compose "\${@:2}" </dev/null; else command docker "$@"; fi
}`;

/** A compose cluster in a temporary directory, with its own names, address range and port. */
export class ComposeProject {
  readonly folder = join(mkdtempSync(join(tmpdir(), 'lictor-compose-')), 'clone');
  readonly env: Record<string, string> = {
    COMPOSE_PROJECT_NAME: `lictor-test-${process.pid}-${randomInt(1e6)}`,
    COMPOSE_PROGRESS: 'quiet',
    LICTOR_SUBNET: `10.${randomInt(90, 100)}.${randomInt(256)}`,
    LICTOR_HTTP_PORT: '0',
    PATH: `${BIN}${delimiter}${process.env['PATH']}`,
  };

  constructor() {
    mkdirSync(this.folder);
  }

  /** Runs bash in the directory and returns its standard output. @throws Error with all output when a command fails */
  async sh(script: string, ...args: readonly string[]): Promise<string> {
    const options = { cwd: this.folder, env: this.env, timeoutMs: COMMAND_MS };
    const { code, stdout, stderr } = await run('bash', ['-eo', 'pipefail', '-c', `${PRELUDE}\n${script}`, 'bash', ...args], options);
    if (code !== 0) throw new Error(`${script} ${args.join(' ')}: ${code}\n${stdout}${stderr}`);
    return stdout;
  }

  /** Copies the sources under umask 027, which the image's user cannot read, and gives them Windows line endings. Scripts for the host stay. */
  async copySources(...paths: readonly string[]): Promise<void> {
    const script = `git -C "$1" ls-files -z "\${@:2}" | tar -C "$1" --null -T - -c | (umask 027 && tar -x --no-same-permissions)
      grep -rIlZ --exclude=fail.sh --exclude=secrets.sh . | xargs -0 sed -i 's/$/\\r/'`;
    await this.sh(script, ROOT, ...paths);
  }

  compose(...args: readonly string[]): Promise<string> {
    return this.sh('docker compose "$@"', ...args);
  }

  async secretOf(service: string, file: string): Promise<string> {
    return (await this.compose('exec', '-T', service, 'cat', `/lictor/secrets/${file}`)).trim();
  }

  /** Returns the caller's log lines, one a second, from now until they match `pattern`. */
  callerSays(pattern: RegExp): Promise<string> {
    const since = new Date().toISOString();
    const read = async () => {
      const lines = await this.compose('logs', '--since', since, 'caller');
      return pattern.test(lines) && lines;
    };
    return until(read, `the caller says ${pattern}`, PATIENT);
  }

  async printLogs(): Promise<void> {
    process.stderr.write(await this.compose('logs', '--no-color', '--tail=15').catch(String));
  }

  async remove(): Promise<void> {
    await this.compose('down', '--volumes', '--remove-orphans', '--timeout=0');
    rmSync(dirname(this.folder), { recursive: true });
  }
}
