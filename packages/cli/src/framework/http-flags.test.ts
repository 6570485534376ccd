import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { startFakeAgent } from '../testing/fake-agent.ts';
import { run } from '../testing/run.ts';

const folder = mkdtempSync(join(tmpdir(), 'lictor-flags-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Runs a command against an address where nothing listens, so that a valid command fails to connect. */
const ask = async (address: string, caFile: string): Promise<string> =>
  (await run(['catalog', 'datacenters', '-http-addr', address, '-ca-file', caFile])).stderr;

describe('the TLS flags of a command', () => {
  it('get a warning with plain HTTP, and their files are not read', async () => {
    const stderr = await ask('127.0.0.1:1', join(folder, 'none.pem'));
    expect(stderr).toMatch(/^Warning: .* ignores -ca-file\. .*https:\/\//);
    expect(stderr).toContain('connection refused');
  });

  it('report a file without a certificate before the command connects', async () => {
    const caFile = join(folder, 'empty.pem');
    writeFileSync(caFile, '');
    expect(await ask('https://127.0.0.1:1', caFile)).toContain(`${caFile} is empty: a certificate in PEM is needed`);
  });
});

it('a command sends nothing in plain text when CONSUL_HTTP_SSL is invalid', async () => {
  const agent = await startFakeAgent({});
  onTestFinished(() => agent.close());
  const result = await run(['catalog', 'datacenters', '-http-addr', agent.address], { env: { CONSUL_HTTP_SSL: 'yes' } });
  expect(result).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('CONSUL_HTTP_SSL is "yes"') });
  expect(agent.requests).toEqual([]);
});
