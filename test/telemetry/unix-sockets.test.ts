import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import { requires } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { type TestProcess, until } from '../support/process.ts';

/** .ci/install-packages unpacks rsyslog here, without starting it. */
const RSYSLOG = '/usr/local/lib/rsyslog';
const canRun = isBuiltin('node:ffi') && existsSync(`${RSYSLOG}/rsyslogd`);

describe.runIf(requires('node:ffi and rsyslog (.ci/install-packages)', canRun))(
  'an agent with syslog and DogStatsD on Unix sockets',
  () => {
    let agent: TestAgent;
    let daemon: TestProcess;
    let dogstatsd: TestProcess;
    const at = (name: string): string => join(agent.folder, name);
    const received = (): string => (existsSync(at('messages')) ? readFileSync(at('messages'), 'utf8') : '');

    /** Starts rsyslogd on the agent's socket alone. `SysSock.Use` keeps it away from the machine's own. */
    async function startDaemon(): Promise<void> {
      rmSync(at('log.sock'), { force: true });
      const config = `
      module(load="imuxsock" SysSock.Use="off")
      input(type="imuxsock" Socket="${at('log.sock')}" RateLimit.Interval="0")
      template(name="fields" type="string" string="%syslogfacility-text%.%syslogseverity-text% %programname% %procid%%msg%\\n")
      action(type="omfile" file="${at('messages')}" template="fields")`;
      writeFileSync(at('rsyslog.conf'), config);
      daemon = agent.spawn(`${RSYSLOG}/rsyslogd`, '-n', '-M', RSYSLOG, '-f', at('rsyslog.conf'), '-i', 'NONE');
      await until(() => existsSync(at('log.sock')), 'rsyslogd listens');
    }

    /** Makes the agent log an error that names `mark`. */
    async function logError(mark: string): Promise<void> {
      await (await fetch(`http://${agent.address}/v1/kv/${mark}?index=x`)).text();
    }

    beforeAll(async () => {
      agent = await TestAgent.create();
      dogstatsd = agent.spawn('socat', '-u', `UNIX-RECV:${at('dsd.sock')}`, 'STDOUT');
      await until(() => existsSync(at('dsd.sock')), 'socat listens');
      const telemetry = `telemetry { dogstatsd_addr = "unix://${at('dsd.sock')}" dogstatsd_tags = ["team:mesh"] }`;
      await agent.start('-dev', '-syslog', `-hcl=syslog_socket = "${at('log.sock')}" syslog_facility = "local3" ${telemetry}`);
    });
    afterAll(() => agent.stop());

    it('runs without a daemon, says why, and counts the lost lines once there is one', async () => {
      await agent.process.waitFor(/syslog cannot be written.*log\.sock: connect: no such file or directory/);
      await startDaemon();
      await logError('first');
      await until(
        () => /warning consul \d+ agent: syslog can be written again; log lines were lost: lines=\d+/.test(received()),
        'the report',
      );
    });

    it("gives rsyslogd Consul's tag and severities, with the facility", async () => {
      await agent.json('/v1/agent/reload', { method: 'PUT' });
      await until(() => /^local3\.notice consul \d+ agent/m.test(received()), 'a line of the level info');
      expect(received()).toMatch(/^local3\.err consul \d+ agent\.http: Request error: method=GET url=\S*\/v1\/kv\/first/m);
    });

    it('answers while the daemon is stopped, and delivers every line afterwards', async () => {
      const marks = Array.from({ length: 600 }, (_, number) => `stopped-${number}`);
      daemon.signal('SIGSTOP');
      try {
        for (const mark of marks) await logError(mark);
      } finally {
        daemon.signal('SIGCONT');
      }
      await until(() => received().includes(`${marks.at(-1)}?`), 'the last line');
      expect(received().match(/stopped-\d+/g)).toEqual(marks);
    });

    it('finds a daemon that has restarted', async () => {
      await daemon.stop('SIGTERM');
      await startDaemon();
      await logError('restarted');
      await until(() => received().includes('/v1/kv/restarted'), 'the line');
    });

    it('sends metrics with their tags', async () => {
      await agent.json('/v1/catalog/service/consul');
      await dogstatsd.waitFor(/^consul\.catalog\.service\.query:1\|c\|#team:mesh,service:consul$/m);
    });
  },
);
