import { fileURLToPath } from 'node:url';
import { freePorts } from '@lictor/base/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startAgent } from './agents.ts';
import { CLI_DEVIATIONS, replayCli } from './replay-cli.ts';
import { formatReport, matchDeviations, readDeviations } from './replay/deviations.ts';

/** The bundle is what users install. */
const BUNDLE = fileURLToPath(new URL('../../cli/dist/bundle/lictor.cjs', import.meta.url));

/** The commands were recorded before the agent had coordinates. */
const LONE = ['-hcl=disable_coordinates = true'];

describe('the command line', () => {
  it('behaves as that of Consul 1.21 with a new agent, except for the listed deviations', async () => {
    const agent = await startAgent([process.execPath, BUNDLE], [`-grpc-tls-port=${(await freePorts(1))[0]}`, ...LONE]);
    onTestFinished(() => agent.stop());
    const httpAddress = new URL(agent.baseUrl).host;
    const results = await replayCli({ program: process.execPath, leadingArgs: [BUNDLE], httpAddress });
    const report = matchDeviations(results, readDeviations(CLI_DEVIATIONS));
    expect(formatReport(report)).toMatch(/^\d+ rows as Consul answers, \d+ listed deviations\n$/);
  });
});
