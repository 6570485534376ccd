import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';

const NEED_A_CURRENT_NODE = [
  'sdk/src/connect/index.ts',
  'sdk/src/connect/fastify.ts',
  'sdk/src/connect/grpc/index.ts',
  'sdk/src/connect/ioredis.ts',
  'sdk/src/connect/undici.ts',
  'testing/src/cluster/index.ts',
  'testing/src/containers/index.ts',
  'agent/src/index.ts',
  'api/src/index.ts',
  'client-agent/src/index.ts',
  'config/src/index.ts',
  'dataplane/src/index.ts',
  'gossip/src/index.ts',
  'proxy/src/index.ts',
  'server/src/index.ts',
];

/** Imports an entry point in a process that claims to be another release of Node. */
function importUnder(version: string, entry: string): { status: number | null; stderr: string } {
  const url = pathToFileURL(join(import.meta.dirname, '../packages', entry)).href;
  const program = `Object.defineProperty(process.versions, 'node', { value: '${version}' }); await import('${url}');`;
  const flags = ['--conditions=lictor-source', '--disable-warning=ExperimentalWarning', '--input-type=module'];
  const { status, stderr } = spawnSync(process.execPath, [...flags, '-e', program], { encoding: 'utf8' });
  return { status, stderr };
}

describe('an old Node', () => {
  it.each(NEED_A_CURRENT_NODE)('is told the version that %s needs', (entry) => {
    const stderr = expect.stringContaining('Error: Lictor needs Node.js 24.17 or newer, and this is 20.20.2.');
    expect(importUnder('20.20.2', entry)).toEqual({ status: 1, stderr });
  });

  it.each(['sdk/src/index.ts', 'testing/src/index.ts'])('can still import %s', (entry) => {
    expect(importUnder('20.20.2', entry)).toEqual({ status: 0, stderr: '' });
  });

  it.each([
    ['22.20.0', expect.stringContaining('LictorWarning: Lictor needs Node.js 24.17 or newer, and this is 22.20.0.')],
    ['24.16.1', expect.stringContaining('LictorWarning')],
    ['24.17.0', ''],
  ])('gets a warning at most from %s on', (version, stderr) => {
    expect(importUnder(version, 'sdk/src/connect/index.ts')).toEqual({ status: 0, stderr });
  });
});
