import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@lictor/base/testing';
import { Program, until } from '@lictor/test-kit';
import { onTestFinished } from 'vitest';
import { ROOT } from './process.ts';

export const WEED = join(process.env['LICTOR_PROGRAMS'] ?? join(ROOT, 'node_modules/.cache/programs'), 'bin/weed');
export const S3_KEYS = { accessKey: 'lictor-test', secretKey: 'secret-of-the-test' };

const PORT_FLAGS = ['s3', 'filer', 'master', 'volume'].flatMap((part) => [`${part}.port`, `${part}.port.grpc`]);

export interface SeaweedFs {
  /** The URL of its S3 API, which takes only `S3_KEYS`. */
  readonly endpoint: string;
  /** The URL of the bucket as a folder, which the test can read and write without S3. */
  readonly folder: string;
}

/** Starts SeaweedFS with one bucket for the present test. All its ports are on loopback, and its telemetry is off. */
export async function startSeaweedFs(bucket: string): Promise<SeaweedFs> {
  const folder = mkdtempSync(join(tmpdir(), 'weed-'));
  const ports = await freePorts(PORT_FLAGS.length);
  const identity = { name: 'test', credentials: [S3_KEYS], actions: ['Admin', 'Read', 'Write', 'List'] };
  writeFileSync(join(folder, 's3.json'), JSON.stringify({ identities: [identity] }));
  const args = [
    `-logdir=${folder}`,
    ...'server -s3 -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -s3.port.iceberg=0'.split(' '),
    ...'-master.volumeSizeLimitMB=16 -volume.max=32 -volume.minFreeSpace=0 -master.raftHashicorp -master.electionTimeout=1s'.split(' '),
    ...PORT_FLAGS.map((flag, at) => `-${flag}=${ports[at]}`),
    `-dir=${folder}`,
    `-s3.config=${folder}/s3.json`,
    `-s3.localSocket=${folder}/s3.sock`,
    `-filer.localSocket=${folder}/filer.sock`,
  ];
  const weed = new Program({ name: 'weed', command: WEED, args, folder });
  weed.start();
  onTestFinished(async () => {
    await weed.kill();
    rmSync(folder, { recursive: true });
  });
  const urls = { endpoint: `http://127.0.0.1:${ports[0]}`, folder: `http://127.0.0.1:${ports[2]}/buckets/${bucket}` };
  const isReady = async (): Promise<boolean> =>
    (await fetch(`${urls.endpoint}/status`)).ok && (await fetch(`${urls.folder}/`, { method: 'POST' })).ok;
  await until(isReady, () => `SeaweedFS answers:\n${weed.log()}`, { retryErrors: true, timeoutMs: 90_000 });
  return urls;
}
