import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { ProxyStatus } from '@lictor/proxy/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { run } from '../../testing/run.ts';
import { formatStatus } from './status.ts';

const STATUS: ProxyStatus = {
  State: 'ready',
  Service: 'web',
  Protocol: 'http',
  Identity: { URI: 'spiffe://a.consul/ns/default/dc/dc1/svc/web', ValidBefore: '2026-01-04T00:00:00.000Z', Roots: ['CA 1'] },
  KeyExchangeGroups: ['X25519MLKEM768', 'X25519'],
  MutualTLSMode: 'permissive',
  SnapshotAgeMs: 61_200,
  Upstreams: [
    { Name: 'api', Protocol: 'grpc', Targets: [{ ID: 'v1.api.default.default.dc1', Endpoints: 3, Ejected: 1, Active: 7 }], Error: '' },
    { Name: 'db', Protocol: 'tcp', Targets: [], Error: 'No path to datacenter' },
  ],
  PlaintextCallers: [{ Host: '192.0.2.7', Connections: 12, LastSeen: '2025-12-31T23:59:55.000Z' }],
};

async function serve(body: unknown): Promise<string> {
  const server = createServer((_, response) => response.end(JSON.stringify(body))).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `:${(server.address() as AddressInfo).port}`;
}

describe('proxy status', () => {
  it('shows a summary and tables', () => {
    expect(formatStatus(STATUS, Date.UTC(2026, 0, 1))).toMatchInlineSnapshot(`
      "State:         ready
      Service:       web
      Protocol:      http
      Identity:      spiffe://a.consul/ns/default/dc/dc1/svc/web
      Expires:       2026-01-04T00:00:00.000Z (in 72h0m0s)
      Roots:         CA 1
      Mutual TLS:    permissive
      Key exchange:  X25519MLKEM768 (post-quantum), X25519
      Snapshot:      changed 1m1s ago

      Upstream  Protocol  Target                      Endpoints  Ejected  Active
      api       grpc      v1.api.default.default.dc1  3          1        7

      Upstream  Error
      db        No path to datacenter

      Plaintext caller  Connections  Last seen
      192.0.2.7         12           5s ago"
    `);
  });

  it('exits with 2 for a sidecar that is not ready', async () => {
    const address = await serve({ ...STATUS, State: 'starting', Identity: null, Upstreams: [], PlaintextCallers: [] });
    expect(await run(`proxy status -admin-addr ${address}`)).toMatchObject({
      exitCode: 2,
      stdout: 'State:  starting (no certificate yet)\n',
    });
  });

  it('says when another server answers', async () => {
    const { exitCode, stderr } = await run(`proxy status -admin-addr ${await serve({ ok: true })}`);
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining('not the admin endpoint of a sidecar')]);
  });

  it.each([
    ['proxy status web api', 'Too many arguments'],
    ['proxy status -admin-addr web', 'missing port in address'],
    ['proxy status -format yaml', 'Unknown format: yaml'],
  ])('refuses "%s"', async (line, message) => {
    expect(await run(line)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(message) });
  });
});
