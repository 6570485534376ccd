import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
export { findConsul } from '@lictor/conformance';
import { until, freePortRange, freePorts, type PortRange, sidecarPortsFlag, TestProcess } from './process.ts';

const PORT_FLAGS = ['http', 'dns', 'grpc', 'server', 'serf-lan', 'serf-wan'] as const;

/** A `consul agent -dev` process on free ports. */
export class ConsulAgent {
  readonly folder = mkdtempSync(join(tmpdir(), 'lictor-consul-'));
  readonly address: string;
  readonly #process: TestProcess;

  private constructor(program: string, ports: readonly number[], sidecarPorts: PortRange, more: readonly string[]) {
    const flags = PORT_FLAGS.map((name, position) => `-${name}-port=${ports[position] ?? 0}`);
    this.address = `127.0.0.1:${ports[0] ?? 0}`;
    this.#process = new TestProcess(
      program,
      [
        'agent',
        '-dev',
        '-bind=127.0.0.1',
        '-node=real',
        '-log-level=err',
        '-hcl=disable_update_check = true',
        sidecarPortsFlag(sidecarPorts),
        ...flags,
        ...more,
      ],
      {
        cwd: this.folder,
      },
    );
  }

  static async start(program: string, ...flags: readonly string[]): Promise<ConsulAgent> {
    const agent = new ConsulAgent(program, await freePorts(PORT_FLAGS.length), await freePortRange(), flags);
    await until(async () => {
      const answer = await fetch(`http://${agent.address}/v1/connect/ca/roots`).then(
        (response) => response.text(),
        () => '',
      );
      return answer.includes('RootCert');
    }, 'the real agent has a CA');
    return agent;
  }

  get environment(): NodeJS.ProcessEnv {
    return { CONSUL_HTTP_ADDR: this.address };
  }

  async stop(): Promise<void> {
    await this.#process.stop('SIGTERM');
    rmSync(this.folder, { recursive: true, force: true });
  }
}
