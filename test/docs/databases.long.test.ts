// Real clients reach real databases, each behind a built-in sidecar, in the way that docs/node.md shows.
import { silentLogger } from '@lictor/base';
import { join, type Mesh } from '@lictor/sdk/connect';
import { createConnector } from '@lictor/sdk/connect/ioredis';
import { type LocalCluster, startCluster } from '@lictor/testing/cluster';
import { Redis } from 'ioredis';
import { createPool, type RowDataPacket } from 'mysql2/promise';
import { Client, Pool } from 'pg';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ACCOUNT, missingDatabases, startMariaDb, startPostgres, startRedis } from '../support/databases.ts';
import { EXAMPLES, runProgram } from './support/node-guide.ts';

/** What the tests ask of each client. */
interface DatabaseClient {
  /** Holds this many connections at once, and returns the number that the server has given each. */
  connectionIds(count: number): Promise<unknown[]>;
  /** Sends a text to the server and back. */
  echo(text: string): Promise<unknown>;
  close(): Promise<unknown>;
}

type Open = (mesh: Mesh, onError: (error: Error) => void) => DatabaseClient;

const POSTGRES = { ...ACCOUNT, database: 'postgres' };
const times = <T>(count: number, make: () => T): T[] => Array.from({ length: count }, make);

const openPg: Open = (mesh, onError) => {
  const pool = new Pool({ ...POSTGRES, keepAlive: true, stream: () => mesh.socket('db') }).on('error', onError);
  return {
    async connectionIds(count) {
      const clients = await Promise.all(times(count, () => pool.connect()));
      const ids = clients.map(async (client) => (await client.query<{ id: number }>('select pg_backend_pid() as id')).rows[0]?.id);
      return Promise.all(ids).finally(() => clients.forEach((client) => client.release()));
    },
    echo: async (text) => (await pool.query<{ text: string }>('select $1::text as text', [text])).rows[0]?.text,
    close: () => pool.end(),
  };
};

const openMysql2: Open = (mesh) => {
  const pool = createPool({ ...ACCOUNT, stream: () => mesh.socket('orders') });
  return {
    async connectionIds(count) {
      const connections = await Promise.all(times(count, () => pool.getConnection()));
      for (const connection of connections) connection.release();
      return connections.map(({ threadId }) => threadId);
    },
    echo: async (text): Promise<unknown> => (await pool.query<RowDataPacket[]>('select ? as text', [text]))[0][0]?.['text'],
    close: () => pool.end(),
  };
};

const openIoredis: Open = (mesh, onError) => {
  const redis = new Redis({ Connector: createConnector(mesh, 'cache'), maxRetriesPerRequest: 0, retryStrategy: () => 20 }).on(
    'error',
    onError,
  );
  return {
    connectionIds(count) {
      const copies = times(count, () => redis.duplicate());
      return Promise.all(copies.map((copy) => copy.client('ID'))).finally(() => copies.forEach((copy) => copy.disconnect()));
    },
    echo: (text) => redis.echo(text),
    close: async () => redis.disconnect(),
  };
};

const SERVERS = { db: startPostgres, cache: startRedis, orders: startMariaDb };

describe.skipIf(missingDatabases().length > 0)('with databases in the mesh', () => {
  const running: { stop(): Promise<void> }[] = [];
  let cluster: LocalCluster;

  beforeAll(async () => {
    cluster = await startCluster();
    running.push(cluster);
    // Each start is awaited even when another has failed, so that `afterAll` finds all servers.
    const starts = Object.entries(SERVERS).map(async ([name, start]) => {
      const database = await start();
      running.push(database);
      await cluster.agent.addService({ name, port: database.port });
    });
    await Promise.allSettled(starts);
    await Promise.all(starts);
    await using mesh = await join('probe', { client: cluster.agent.client, logger: silentLogger });
    await Promise.all(Object.keys(SERVERS).map((name) => mesh.waitFor(name)));
  });
  afterAll(() => Promise.all(running.map((part) => part.stop())));

  async function enter(service: string): Promise<Mesh> {
    const mesh = await join(service, { client: cluster.agent.client, logger: silentLogger });
    onTestFinished(() => mesh.close());
    return mesh;
  }

  it.each(EXAMPLES.filter(({ needsDatabases }) => needsDatabases))('the recipes of the guide work as written', async ({ code, prints }) => {
    const env = { PGUSER: ACCOUNT.user, PGPASSWORD: ACCOUNT.password, PGDATABASE: 'postgres', PGSSLMODE: 'disable' };
    expect(await runProgram(cluster.agent.httpAddress, code, env)).toEqual({ code: 0, stderr: '', stdout: `${prints}\n` });
  });

  describe.each([
    ['pg', 'db', openPg],
    ['mysql2', 'orders', openMysql2],
    ['ioredis', 'cache', openIoredis],
  ])('%s', (_, destination, open) => {
    async function connectAs(service: string) {
      const mesh = await enter(service);
      const errors: unknown[] = [];
      const client = open(mesh, (error) => errors.push(error));
      onTestFinished(async () => void (await client.close()));
      /** Tries a query, and returns all errors so far. ioredis gives the reason to its listener, and the other clients to the query. */
      const errorsAfterQuery = async (): Promise<unknown[]> => {
        await client.echo('hello').catch((error: unknown) => errors.push(error));
        return errors.map((error) => (error instanceof Error ? `${error.name}: ${error.message}` : error));
      };
      return { mesh, client, errorsAfterQuery };
    }

    it('opens more connections when it needs them, and carries large values', async () => {
      const { client } = await connectAs('shop');
      expect(new Set(await client.connectionIds(4)).size).toBe(4);
      const text = 'größe'.repeat(300_000);
      expect((await client.echo(text)) === text).toBe(true);
    });

    it('learns the rule that denies it, and reconnects when it is allowed again', async () => {
      const { client, errorsAfterQuery } = await connectAs('reports');
      const intend = (Action: string) =>
        cluster.agent.client.config.write({ Kind: 'service-intentions', Name: destination, Sources: [{ Name: 'reports', Action }] });
      expect(await client.echo('before')).toBe('before');
      await intend('deny');
      const denial = new RegExp(`^MeshError: cannot connect to ${destination}: .*default/reports => default/${destination}`);
      await expect.poll(errorsAfterQuery).toContainEqual(expect.stringMatching(denial));
      await intend('allow');
      await expect.poll(() => client.echo('after')).toBe('after');
    });

    it('is told when the program has left the mesh', async () => {
      const { mesh, client, errorsAfterQuery } = await connectAs('shop');
      expect(await client.echo('before')).toBe('before');
      await mesh.close();
      await expect.poll(errorsAfterQuery).toContain('MeshError: the program has left the mesh');
    });
  });

  it('a client of pg may connect long after it was created', async () => {
    const mesh = await enter('shop');
    const client = new Client({ ...POSTGRES, stream: () => mesh.socket('db') });
    (await mesh.connect('db')).destroy();
    await client.connect();
    expect((await client.query('select 1 as one')).rows).toEqual([{ one: 1 }]);
    await client.end();
  });

  it('a client that takes only an address uses a local port', async () => {
    const { host, port } = await (await enter('shop')).listenFor('db');
    const client = new Client({ ...POSTGRES, host, port });
    await client.connect();
    expect((await client.query('select 1 as one')).rows).toEqual([{ one: 1 }]);
    await client.end();
  });
});
