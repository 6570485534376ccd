import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startEmbeddedAgent } from '@lictor/agent/internal';
import { systemClock, systemRandom } from '@lictor/base/system';
import { buildRoot, generatePrivateKey } from '@lictor/pki/internal';
import { MemoryCaStore } from '@lictor/pki/testing';
import { IntermediateProvider, IntermediateStore } from '@lictor/server/internal/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../support/process.ts';
import { findChromium, launch, Tab } from './support/browser.ts';

const DAY_MS = 86_400_000;

describe.skipIf(findChromium() === undefined)('the web UI (needs Chromium)', () => {
  it("shows when the root, the signing certificate and the agent's certificate expire", async () => {
    const folder = mkdtempSync(join(tmpdir(), 'lictor-ui-expiry-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    const key = await generatePrivateKey();
    const life = { notBeforeMs: Date.now() - 355 * DAY_MS, notAfterMs: Date.now() + 10 * DAY_MS };
    writeFileSync(join(folder, 'cert.pem'), buildRoot({ key, serial: 1, commonName: 'agent', clusterId: 'agent', ...life }));
    writeFileSync(join(folder, 'key.pem'), key.pem.reveal(), { mode: 0o600 });
    const [http, serf, server] = await freePorts(3);
    const dependencies = { store: new MemoryCaStore(), clock: systemClock, random: systemRandom };
    const intermediates = new IntermediateStore();
    const agent = await startEmbeddedAgent({
      hcl: [
        `server = true bootstrap = true data_dir = "${folder}/data" bind_addr = "127.0.0.1" node_name = "s1" ui_config { enabled = true }`,
        `ports { http = ${http} serf_lan = ${serf} serf_wan = -1 server = ${server} dns = -1 grpc_tls = -1 }`,
        `tls { https { cert_file = "${folder}/cert.pem" key_file = "${folder}/key.pem" } }`,
        'connect { enabled = true ca_provider = "external" ca_config { intermediate_cert_ttl = "2160h" root_cert_ttl = "262800h" } }',
      ],
      caProviders: new Map([['external', () => new IntermediateProvider(dependencies, intermediates)]]),
    });
    onTestFinished(() => agent.stop());
    const browser = await launch();
    onTestFinished(() => browser.close());

    const tab = await Tab.open(browser, `127.0.0.1:${http}`);
    await tab.visit('ca');
    await tab.row(/Active root valid in 30 years/).waitFor();
    await tab.row(/Signing certificate valid in 90 days/).waitFor();
    await tab.row(/Certificate of this agent expiring in 10 days/).waitFor();
    expect(await tab.main.getByRole('alert').allInnerTexts()).toEqual(['Expiry of the certificate of this agent: in 10 days.']);
    await tab.check();
  });
});
