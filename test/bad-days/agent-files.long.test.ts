import { randomBytes, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { requires } from '@lictor/test-kit';
import { expect, it, onTestFinished } from 'vitest';
import { TestCluster } from '../cluster/support/cluster.ts';
import { answerOf } from './support/observe.ts';
import { underLoad } from './support/recorded-load.ts';
import { CAN_MOUNT, SmallDisk } from './support/small-disk.ts';

const newKey = (): string => randomBytes(32).toString('base64');

it.runIf(requires('root, to mount small disks', CAN_MOUNT))(
  'a client agent serves on a full disk, starts on it, and writes its files again later',
  async () => {
    const acl = '-hcl=acl { enabled = true default_policy = "allow" enable_token_persistence = true }';
    const cluster = await TestCluster.create({ servers: 1, clients: 1, args: [acl, '-retry-interval=1s', `-encrypt=${newKey()}`] });
    const [client = expect.unreachable()] = cluster.clients;
    const disk = new SmallDisk(client.dataDir);
    onTestFinished(async () => {
      disk.unmount();
      await cluster.stop();
    });
    const logFile = join(client.dataDir, 'agent.log');
    const args = [`-node-id=${randomUUID()}`, `-log-file=${logFile}`, '-log-json', '-log-level=debug'];
    await Promise.all([cluster.start(), client.start(...args)]);
    const send = (method: string, path: string, body: object) => answerOf(client, `/v1/${path}`, { method, body: JSON.stringify(body) });
    const Key = newKey();
    const writes = [
      () => send('PUT', 'agent/service/register', { Name: 'web', Connect: { SidecarService: {} } }),
      () => send('PUT', 'agent/check/register', { Name: 'alive', TTL: '1h' }),
      () => send('PUT', 'agent/token/replication', { Token: randomUUID() }),
      () => send('POST', 'operator/keyring', { Key }),
    ];

    await underLoad([client], async () => {
      expect(await send('PUT', 'agent/service/register', { Name: 'api', Connect: { SidecarService: {} } })).toMatch(/^200/);
      disk.fill();
      for (const write of writes.slice(0, 3)) expect(await write()).toMatch(/^500 .*no space left/s);
      await expect.poll(() => client.output).toMatch(/log file.* cannot be written/);
      disk.free();
      for (const write of writes) expect(await write()).toMatch(/^200/);
      const sizeBefore = readFileSync(logFile).length;
      await expect.poll(() => readFileSync(logFile).length).toBeGreaterThan(sizeBefore + 1000);
      expect(
        readFileSync(logFile, 'utf8')
          .split('\n')
          .filter((line) => line.lastIndexOf('{"@') > 0),
      ).toEqual([]);
      await client.kill();
      disk.fill();
      await client.start(...args);
      expect(Object.keys(await client.json('/v1/agent/services')).sort()).toEqual(['api', 'api-sidecar-proxy', 'web', 'web-sidecar-proxy']);
      await cluster.agreed([client]);
    });
  },
);
