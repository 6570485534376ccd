import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ownFolderOf, takeOver, usedFolderOf } from './takeover.ts';

const SERVICE = { [`services/${'a'.repeat(64)}`]: '{"Token":"t","Service":{"ID":"web","Service":"web"},"Source":"remote"}' };
const MEMBERS = { 'serf/local.snapshot': 'alive: a 10.0.0.1:8301\nclock: 1\n' };

function dataDirWith(files: Readonly<Record<string, string>>): string {
  const dataDir = mkdtempSync(join(tmpdir(), 'lictor-takeover-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dataDir, path)), { recursive: true });
    writeFileSync(join(dataDir, path), text);
  }
  return dataDir;
}

describe("Consul's data_dir", () => {
  it.each([SERVICE, MEMBERS, { 'raft/raft.db': '' }, { 'raft/wal/wal-meta.db': '' }])('is known by %j', (files) => {
    const dataDir = dataDirWith(files);
    expect([ownFolderOf(dataDir), usedFolderOf(dataDir)]).toEqual([join(dataDir, 'lictor'), dataDir]);
    takeOver(dataDir);
    expect(usedFolderOf(dataDir)).toBe(join(dataDir, 'lictor'));
  });

  it.each([{ 'raft/cluster.json': '{}' }, { 'services/sidecar-ports.json': '{}' }, { 'serf/local.snapshot': '{"type":"alive"}\n' }])(
    'stays the folder of a release that has written %j to it',
    (files) => {
      const dataDir = dataDirWith({ ...SERVICE, 'raft/raft.db': '', ...files });
      expect([ownFolderOf(dataDir), takeOver(dataDir), existsSync(join(dataDir, 'lictor'))]).toEqual([dataDir, [], false]);
    },
  );

  it("gives the node's ID and gossip keys, but not its members", () => {
    const dataDir = dataDirWith({ ...MEMBERS, 'node-id': 'id', 'serf/local.keyring': '["key"]' });
    takeOver(dataDir);
    expect(readFileSync(join(dataDir, 'lictor/node-id'), 'utf8')).toBe('id');
    expect(readdirSync(join(dataDir, 'lictor/serf'))).toEqual(['local.keyring']);
  });

  it("can be cleared of Consul's files without effect", () => {
    const dataDir = dataDirWith({ ...SERVICE, ...MEMBERS });
    takeOver(dataDir);
    const stored = readdirSync(join(dataDir, 'lictor/services'));
    for (const folder of ['services', 'serf']) {
      rmSync(join(dataDir, folder), { recursive: true });
      expect([takeOver(dataDir), ownFolderOf(dataDir)]).toEqual([[], join(dataDir, 'lictor')]);
    }
    expect(readdirSync(join(dataDir, 'lictor/services'))).toEqual(stored);
  });

  it('is not taken over again when the record cannot be read', () => {
    const dataDir = dataDirWith({ ...SERVICE, 'lictor/takeover.json': '{"version":2}' });
    expect(() => takeOver(dataDir)).toThrow(/takeover\.json: its format is 2/);
  });
});
