import { until } from '@lictor/test-kit';
import { requestBytes } from '../load/http-load.ts';
import { sendAll } from '../load/send-all.ts';
import type { Row, Settings } from '../row.ts';
import { type BenchServer, withCluster } from '../targets/cluster.ts';
import type { Target } from '../targets/target.ts';
import { shareMeasurement } from './shared-measurement.ts';

const KEYS = 500_000;
const INSTANCES = 100_000;
const INSTANCES_PER_NODE = 20;
const SERVICES = 1000;
const VALUE = 'x'.repeat(100);
/** Consul 1.8.7 accepts no more operations in one transaction. */
const OPERATIONS = 64;
const WARM_UP_WRITES = 200;
const WAIT_MS = 240_000;

interface Measured {
  readonly saveMs: number;
  readonly slowestWriteMs: number;
  readonly restoreMs: number;
}

const read = shareMeasurement(measure);
const row = { better: 'less', rounds: 1 } as const;

/** Measurements of one server with 500,000 keys and 100,000 instances with a check each. */
export const snapshotRows: readonly Row[] = [
  { ...row, name: 'snapshot: restore', unit: 's', goal: { ratio: 2 }, measure: read(({ restoreMs }) => restoreMs / 1000) },
  { ...row, name: 'snapshot: save', unit: 's', goal: { ratio: 1 }, measure: read(({ saveMs }) => saveMs / 1000) },
  {
    ...row,
    name: 'snapshot: slowest write during a save',
    unit: 'ms',
    goal: { atMost: 100 },
    measure: read(({ slowestWriteMs }) => slowestWriteMs),
  },
];

async function measure(target: Target, { size }: Settings): Promise<Measured> {
  const [keys, instances] = [Math.ceil(KEYS * size), Math.ceil(INSTANCES * size)];
  const { archive, ...saved } = await withCluster(
    target,
    async (cluster) => {
      const server = await cluster.ready();
      await fill(server, keys, instances);
      return saveWhileWriting(server);
    },
    1,
  );
  const restoreMs = await withCluster(target, async (cluster) => restore(await cluster.ready(), archive, keys, instances), 1);
  return { ...saved, restoreMs };
}

async function fill({ port }: BenchServer, keys: number, instances: number): Promise<void> {
  const Value = Buffer.from(VALUE).toString('base64');
  await transact(port, keys, (key) => ({ KV: { Verb: 'set', Key: `bench/${key}`, Value } }));
  await transact(port, Math.ceil(instances / INSTANCES_PER_NODE), (node) => ({
    Node: { Verb: 'set', Node: { Node: `node-${node}`, Address: `127.1.${node >> 8}.${node & 255}` } },
  }));
  await transact(port, instances, (instance) => {
    const Service = { ID: `instance-${instance}`, Service: `svc-${instance % SERVICES}`, Port: 8000, Tags: ['v1'], Meta: { version: '1' } };
    return { Service: { Verb: 'set', Node: nodeOf(instance), Service } };
  });
  await transact(port, instances, (instance) => {
    const Check = {
      Node: nodeOf(instance),
      CheckID: `check-${instance}`,
      Name: 'alive',
      Status: 'passing',
      ServiceID: `instance-${instance}`,
    };
    return { Check: { Verb: 'set', Check } };
  });
}

function nodeOf(instance: number): string {
  return `node-${Math.floor(instance / INSTANCES_PER_NODE)}`;
}

function transact(port: number, count: number, operationOf: (position: number) => object): Promise<void> {
  const request = (batch: number): Buffer => {
    const first = batch * OPERATIONS;
    const operations = Array.from({ length: Math.min(OPERATIONS, count - first) }, (_, offset) => operationOf(first + offset));
    return requestBytes('PUT', '/v1/txn', JSON.stringify(operations));
  };
  return sendAll({ host: '127.0.0.1', port, connections: 8, request }, Math.ceil(count / OPERATIONS));
}

/** Downloads a snapshot while one client writes a key again and again. */
async function saveWhileWriting(server: BenchServer): Promise<{ archive: Blob; saveMs: number; slowestWriteMs: number }> {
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
  const saving = callSnapshot(server, { method: 'GET' }).finally(() => (isSaving = false));
  const [archive, slowestWriteMs] = await Promise.all([saving, write()]);
  return { archive, saveMs: performance.now() - startedMs, slowestWriteMs };
}

/** Returns the time from the upload of the archive to an empty server until the server answers with its last key and its last check. */
async function restore(server: BenchServer, archive: Blob, keys: number, instances: number): Promise<number> {
  const startedMs = performance.now();
  await callSnapshot(server, { method: 'PUT', body: archive });
  const hasLastRows = async (): Promise<boolean> =>
    (await server.get(`/v1/kv/bench/${keys - 1}?raw`)) === VALUE &&
    (await server.get(`/v1/health/node/${nodeOf(instances - 1)}`))?.includes(`"check-${instances - 1}"`) === true;
  await until(hasLastRows, 'the restored state', { timeoutMs: WAIT_MS });
  return performance.now() - startedMs;
}

async function callSnapshot({ port }: BenchServer, init: RequestInit): Promise<Blob> {
  const response = await fetch(`http://127.0.0.1:${port}/v1/snapshot`, init);
  if (!response.ok) throw new Error(`${init.method} /v1/snapshot: ${response.status} ${await response.text()}`);
  return response.blob();
}
