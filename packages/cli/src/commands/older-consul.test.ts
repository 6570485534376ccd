import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { type FakeAgent, type RecordedResponse, startFakeAgent } from '../testing/fake-agent.ts';
import { run } from '../testing/run.ts';

// Answers of Consul 1.8.7, which lacks some endpoints and fields.
const NO_EXACT: RecordedResponse = {
  status: 500,
  text: 'Intention lookup failed: failed intention lookup: index error: UUID must be 36 characters',
};
const ID = '90aa1e7a-7e8a-d765-233b-f9d5b050b3b8';
const INTENTION = {
  ID,
  SourceNS: 'default',
  SourceName: 'web',
  DestinationNS: 'default',
  DestinationName: 'db',
  Action: 'allow',
  Precedence: 9,
  CreatedAt: '2026-12-18T18:02:37Z',
};
const OTHER = { ...INTENTION, ID: 'other', SourceName: 'a' };

let agent: FakeAgent;
const folder = mkdtempSync(join(tmpdir(), 'lictor-older-'));
afterEach(() => agent.close());
afterAll(() => rmSync(folder, { recursive: true }));

async function against(answers: Readonly<Record<string, RecordedResponse>>, commandLine: string): ReturnType<typeof run> {
  agent = await startFakeAgent(answers);
  return run(commandLine, { agent: agent.address, cwd: folder });
}

describe('an older Consul', () => {
  const intentions: Readonly<Record<string, RecordedResponse>> = {
    'GET /v1/connect/intentions/exact': { ...NO_EXACT, status: 400 },
    'DELETE /v1/connect/intentions/exact': NO_EXACT,
    'GET /v1/connect/intentions': { body: [OTHER, INTENTION] },
    [`DELETE /v1/connect/intentions/${ID}`]: { text: 'true' },
    [`PUT /v1/connect/intentions/${ID}`]: { body: { ID } },
  };

  it('answers for intentions by name', async () => {
    expect((await against(intentions, 'intention get web db')).stdout).toContain(ID);
    await agent.close();
    expect(await against(intentions, 'intention get nope db')).toMatchObject({
      exitCode: 1,
      stderr: 'Intention not found with source "nope" and destination "db"\n',
    });
  });

  it('deletes and replaces them by their IDs', async () => {
    expect(await against(intentions, 'intention delete web db')).toMatchObject({ exitCode: 0 });
    expect(agent.requests.at(-1)).toBe(`DELETE /v1/connect/intentions/${ID}`);
    await agent.close();
    expect(await against(intentions, 'intention create -deny -replace web db')).toMatchObject({ exitCode: 0 });
    expect(agent.requests.at(-1)).toMatch(new RegExp(`^PUT /v1/connect/intentions/${ID} .*"Action":"deny"`));
  });

  it('gets only the fields of a config entry that its file contains', async () => {
    writeFileSync(join(folder, 'web.hcl'), 'kind = "service-defaults"\nname = "web"\nprotocol = "http"\nmesh_gateway {}\n');
    expect(await against({ 'PUT /v1/config': { text: 'true' } }, 'config write web.hcl')).toMatchObject({ exitCode: 0 });
    const [, body = ''] = /^PUT \/v1\/config (.*)$/.exec(agent.requests[0] ?? '') ?? [];
    expect(JSON.parse(body)).toEqual({ Kind: 'service-defaults', Name: 'web', Protocol: 'http', MeshGateway: {} });
  });

  it('reports the state of its servers by its health endpoint', async () => {
    const server = { ID: 's1', Name: 'n1', Address: '127.0.0.1:8300', SerfStatus: 'alive', Version: '1.8.7', Leader: true, Voter: true };
    const health = {
      Healthy: true,
      FailureTolerance: 0,
      Servers: [{ ...server, LastContact: '0s', LastTerm: 2, LastIndex: 7, Healthy: true }],
    };
    const { stdout } = await against({ 'GET /v1/operator/autopilot/health': { body: health } }, 'operator autopilot state');
    expect(stdout).toContain('Leader:                       s1\nVoters:\n   s1\n');
    expect(stdout).toContain('Status:          leader');
  });

  it('does not report the last index of its servers', async () => {
    const peer = { ID: 's1', Node: 'n1', Address: '127.0.0.1:8300', Leader: true, Voter: true, ProtocolVersion: '3' };
    const { stdout } = await against(
      { 'GET /v1/operator/raft/configuration': { body: { Servers: [peer], Index: 0 } } },
      'operator raft list-peers',
    );
    expect(stdout).toMatch(/\nn1 +s1 .* 3 +- +-\n/);
  });
});
