import { writeSync } from 'node:fs';
import { silentLogger, silentMetrics } from '@lictor/base';
import { systemClock, systemRandom } from '@lictor/base/system';
import { createServerConfig } from '../config.ts';
import { createServer } from '../server.ts';

/**
 * A process that runs until it is killed. Each writer writes rising counters to its own key. For each acknowledged write, stdout gets a line
 * `<writer> <counter>`.
 */
const [dataDir = '', writers = '32', from = '1'] = process.argv.slice(2);

const config = createServerConfig({ nodeId: 'kill9', dataDir, snapshotThreshold: 500, snapshotIntervalMs: 20, trailingLogs: 100 });
const server = createServer(config, { clock: systemClock, random: systemRandom, logger: silentLogger, metrics: silentMetrics });
await server.start();
await Promise.all(Array.from({ length: Number(writers) }, (_, writer) => write(writer)));

async function write(writer: number): Promise<never> {
  for (let counter = Number(from); ; counter++) {
    const entry = { Key: `w${writer}`, Value: Buffer.from(String(counter)), Flags: 0, Session: '', ModifyIndex: 0 };
    await server.port.call('KVS.Apply', { operation: 'set', entry });
    // process.stdout has a buffer, which would be lost when the process is killed.
    writeSync(1, `${writer} ${counter}\n`);
  }
}
