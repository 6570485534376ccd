import { fileURLToPath } from 'node:url';
import { freePorts } from '@lictor/base/testing';
import { TestProcess } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CLI_DEVIATIONS, readRecordedCommands, replayCli } from './replay-cli.ts';
import { describeVerdict } from './replay/describe.ts';
import { judge, readDeviations } from './replay/deviations.ts';

/** The bundle is what users install. */
const BUNDLE = fileURLToPath(new URL('../../cli/dist/bundle/lictor.cjs', import.meta.url));
/** The agent gets a free port for each of these. */
const PORTS = ['http', 'dns', 'grpc', 'grpc-tls', 'server', 'serf-lan', 'serf-wan'] as const;

/** The commands were recorded before the agent had coordinates. */
const LONE = ['-hcl=disable_coordinates = true'];

let agent: TestProcess | undefined;
let httpAddress: string;

beforeAll(async () => {
  const ports = await freePorts(PORTS.length);
  httpAddress = `127.0.0.1:${ports[0]}`;
  const flags = PORTS.map((name, position) => `-${name}-port=${ports[position]}`);
  agent = new TestProcess(process.execPath, [BUNDLE, 'agent', '-dev', '-node=obs', '-log-level=error', ...LONE, ...flags]);
});

afterAll(async () => {
  await agent?.stop('SIGKILL');
});

describe('the command line', () => {
  it('behaves as that of Consul 1.21 with a new agent, except for the listed deviations', async () => {
    await expect.poll(leader, { interval: 100 }).toContain(':');
    const results = await replayCli({ program: process.execPath, leadingArgs: [BUNDLE], httpAddress, commands: readRecordedCommands() });
    const verdict = judge(results, readDeviations(CLI_DEVIATIONS));
    expect(describeVerdict(verdict)).toMatch(/^\d+ rows as Consul answers, \d+ listed deviations\n$/);
  });
});

async function leader(): Promise<string> {
  const response = await fetch(`http://${httpAddress}/v1/status/leader`).catch(() => undefined);
  return response === undefined ? '' : response.text();
}
