import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '@lictor/base/system';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { LictorError } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { loadRpcTlsFiles } from './material.ts';
import { createAgentCa } from './testing/certificates.ts';

const NOTHING = { caFile: '', caPath: '', certFile: '', keyFile: '' };
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lictor-tls-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

describe('loadRpcTlsFiles', () => {
  it('reads the files, keeps the key secret, and warns of an expired certificate', async () => {
    const { caPems, certPem, keyPem } = await (await createAgentCa()).material('server.dc1.consul');
    const files = {
      ...NOTHING,
      caFile: file('ca.pem', caPems.join('')),
      certFile: file('cert.pem', certPem),
      keyFile: file('key.pem', keyPem.reveal()),
    };
    const logger = new MemoryLogger();
    const material = loadRpcTlsFiles(files, { clock: systemClock, logger });
    expect(material).toEqual({ caPems, certPem, keyPem });
    expect(JSON.stringify(material)).not.toContain('PRIVATE KEY');
    expect(logger.lines).toEqual([]);
    loadRpcTlsFiles(files, { clock: new FakeClock(0), logger });
    expect(logger.lines.map(({ message }) => message)).toContainEqual(expect.stringMatching(/cert\.pem: .* not yet valid/));
  });

  it('refuses invalid files with the name of the file', () => {
    const load = (): unknown =>
      loadRpcTlsFiles({ ...NOTHING, caFile: file('ca.pem', '') }, { clock: systemClock, logger: new MemoryLogger() });
    expect(load).toThrow(LictorError);
    expect(load).toThrow(/ca\.pem is empty/);
  });
});
