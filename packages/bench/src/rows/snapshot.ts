import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { until } from '@lictor/test-kit';
import type { Row } from '../row.ts';
import type { BenchAgent } from '../targets/agent.ts';
import { BenchCluster } from '../targets/cluster.ts';
import type { Scope } from '../targets/scope.ts';
import { findPeer, type Target } from '../targets/target.ts';
import { shareMeasurement } from './define.ts';
import { type CatalogShape, registerInstances } from './instances.ts';
import { putKeys, VALUE } from './keys.ts';

const KEYS = 500_000;
const INSTANCES = 100_000;
const NODES = 5000;
const SERVICES = 1000;
const WARM_UP_WRITES = 200;
const WAIT_MS = 240_000;

let consulArchive: Blob | undefined;
const read = shareMeasurement(measure);
const row = { better: 'less', rounds: 1 } as const;

/** Measurements of one server with 500,000 keys and 100,000 instances with a check each. */
export const snapshotRows: readonly Row[] = [
  { ...row, name: 'snapshot: restore', unit: 's', goal: { ratio: 2 }, measure: read(({ restoreMs }) => restoreMs / 1000) },
  { ...row, name: "snapshot: restore of Consul's archive", unit: 's', goal: { ratio: 1 }, needsConsul: true, measure: measureImport },
  { ...row, name: 'snapshot: save', unit: 's', measure: read(({ saveMs }) => saveMs / 1000) },
  {
    ...row,
    name: 'snapshot: slowest write during a save',
    unit: 'ms',
    goal: { atMost: 100 },
    measure: read(({ slowestWriteMs }) => slowestWriteMs),
  },
];

async function measure(target: Target, scope: Scope) {
  const server = await startFilledServer(target, scope);
  const { archive, ...saved } = await saveWhileWriting(server);
  await server.kill();
  return { ...saved, restoreMs: await restore(await startServer(target, scope), archive, scope) };
}

/** Both programs restore the same archive, which Consul has saved. */
async function measureImport(target: Target, scope: Scope): Promise<number> {
  consulArchive ??= await loadConsulArchive(scope);
  return (await restore(await startServer(target, scope), consulArchive, scope)) / 1000;
}

/** Filling Consul takes longer than the measurement, so LICTOR_BENCH_ARCHIVE can name a file that keeps the archive between runs. */
async function loadConsulArchive(scope: Scope): Promise<Blob> {
  const file = process.env['LICTOR_BENCH_ARCHIVE'];
  if (file && existsSync(file)) return new Blob([await readFile(file)]);
  const consul = findPeer('consul');
  if (consul === undefined) throw new Error('LICTOR_BENCH_CONSUL is not set');
  const server = await startFilledServer(consul, scope);
  const archive = await save(server);
  await server.kill();
  if (file) await writeFile(file, await archive.bytes());
  return archive;
}

async function startServer(target: Target, scope: Scope): Promise<BenchAgent> {
  return (await BenchCluster.start(target, scope, 1)).ready();
}

async function startFilledServer(target: Target, scope: Scope): Promise<BenchAgent> {
  const server = await startServer(target, scope);
  await putKeys(server.port, scope.sized(KEYS));
  await registerInstances(server.port, catalogOf(scope));
  return server;
}

function catalogOf(scope: Scope): CatalogShape {
  return { instances: scope.sized(INSTANCES), nodes: scope.sized(NODES), services: SERVICES };
}

/** Downloads a snapshot while one client writes a key again and again. */
async function saveWhileWriting(server: BenchAgent): Promise<{ archive: Blob; saveMs: number; slowestWriteMs: number }> {
  const timeWrite = async (): Promise<number> => {
    const sentMs = performance.now();
    if (!(await server.put('/v1/kv/written', VALUE, WAIT_MS))) throw new Error('a write failed');
    return performance.now() - sentMs;
  };
  for (let write = 0; write < WARM_UP_WRITES; write++) await timeWrite();
  let isSaving = true;
  const write = async (): Promise<number> => {
    let slowestMs = 0;
    while (isSaving) slowestMs = Math.max(slowestMs, await timeWrite());
    return slowestMs;
  };
  const startedMs = performance.now();
  const saving = save(server).finally(() => (isSaving = false));
  const [archive, slowestWriteMs] = await Promise.all([saving, write()]);
  return { archive, saveMs: performance.now() - startedMs, slowestWriteMs };
}

/** Returns the time from the upload of the archive to an empty server until the server answers with its last key and its last check. */
async function restore(server: BenchAgent, archive: Blob, scope: Scope): Promise<number> {
  const keys = scope.sized(KEYS);
  const { instances, nodes } = catalogOf(scope);
  const startedMs = performance.now();
  await server.api('PUT', '/v1/snapshot', archive);
  const hasLastRows = async (): Promise<boolean> =>
    (await server.get(`/v1/kv/bench/${keys - 1}?raw`)) === VALUE &&
    (await server.get(`/v1/health/node/node-${(instances - 1) % nodes}`))?.includes(`"check-${instances - 1}"`) === true;
  await until(hasLastRows, 'the restored state', { timeoutMs: WAIT_MS });
  return performance.now() - startedMs;
}

async function save(server: BenchAgent): Promise<Blob> {
  return (await server.api('GET', '/v1/snapshot')).blob();
}
