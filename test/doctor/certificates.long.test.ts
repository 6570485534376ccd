import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startEmbeddedAgent } from '@lictor/agent/internal';
import { systemRandom } from '@lictor/base/system';
import { freePorts } from '@lictor/base/testing';
import { MemoryCaStore } from '@lictor/pki/testing';
import { IntermediateProvider, IntermediateStore } from '@lictor/server/internal/testing';
import { createAgentTlsIssuer } from '@lictor/testing';
import { agentConfig, QUICK_TIMING } from '@lictor/testing/internal/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Doctor, Machine } from './support.ts';

const DAY_MS = 86_400_000;

describe('lictor doctor', { timeout: 240_000 }, () => {
  it('finds the certificates of agents and of the mesh as they approach their ends, and a data_dir that is gone', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'lictor-doctor-'));
    const machine = new Machine();
    const external = new IntermediateStore();
    const provider = new IntermediateProvider({ clock: machine, random: systemRandom, store: new MemoryCaStore() }, external);
    const issuer = await createAgentTlsIssuer({ clock: machine, random: systemRandom });
    for (const [name, pem] of Object.entries(await issuer.server())) writeFileSync(join(folder, name), pem as string);
    const [http = 0, server = 0, serf = 0, ...more] = await freePorts(6);
    const start = async (name: string, expect: number, ports: Parameters<typeof agentConfig>[0]['ports'], hcl: string) => {
      const agent = await startEmbeddedAgent({
        hcl: [agentConfig({ name, dataDir: join(folder, name), ports, expect, joins: expect === 0 ? [serf] : [] }), hcl],
        // The disk is the real one.
        machine: { clock: machine },
        serverTiming: QUICK_TIMING,
        caProviders: new Map([['external', () => provider]]),
      });
      onTestFinished(() => agent.stop());
      return agent;
    };
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const files = `ca_file = "${folder}/caPem" cert_file = "${folder}/certPem" key_file = "${folder}/keyPem"`;
    const serverHcl = `tls { defaults { ${files} } } auto_encrypt { allow_tls = true } connect { ca_provider = "external" }`;
    const { httpAddress } = await start('server', 1, { http, server, serf }, serverHcl);
    const clientHcl = `tls { defaults { ca_file = "${folder}/caPem" verify_outgoing = true } } auto_encrypt { tls = true }`;
    await start('client', 0, { http: more[0] ?? 0, server: more[1] ?? 0, serf: more[2] ?? 0 }, clientHcl);
    // From now on nothing can be renewed.
    external.isDown = true;
    const doctor = new Doctor(httpAddress);
    const findingsAfter = async (days: number): Promise<string> => {
      machine.aheadMs = days * DAY_MS;
      const { checks } = await doctor.until(
        (each) => /reaches 2 /.test(each.get('gossip')?.Summary ?? '') && each.get('certificates')?.Unchecked.length === 0,
      );
      return checks.findings('certificates').join('\n');
    };

    // The client's certificate lasts for three days, and those in the files for thirty.
    expect(await findingsAfter(2)).toBe('');
    expect(await findingsAfter(2.9)).toMatch(
      /^warning client: Its certificate from the servers expires in 2h.* should have renewed it[^\n]*$/,
    );
    expect(await findingsAfter(20)).toMatch(
      /^warning server: Its certificate of tls.internal_rpc and tls.https expires in 10 days.*lictor reload/m,
    );
    const inAYear = await findingsAfter(350);
    expect(inAYear).toMatch(/^critical client: Its CA of tls.internal_rpc and tls.https expired 320 days ago/m);
    expect(inAYear).toMatch(/^warning cluster: The signing certificate of the mesh expires in 15 days/m);
    expect(inAYear).not.toContain('root');
    expect(await findingsAfter(3640)).toMatch(/^warning cluster: The root certificate of the mesh expires in 10 days.*ca set-config/m);

    machine.aheadMs = 0;
    rmSync(join(folder, 'client'), { recursive: true });
    await doctor.until((checks) => checks.findings('disks').some((each) => /^critical client: .* cannot be examined: ENOENT/.test(each)));
  });
});
