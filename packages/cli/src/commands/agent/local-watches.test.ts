import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createClient } from '@lictor/sdk';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type LiveAgent, startLiveAgent } from '../../testing/live-agent.ts';

const folder = mkdtempSync(join(tmpdir(), 'lictor-watches-'));
let agent: LiveAgent;

const appendTo = (name: string): string => `args = ["/bin/sh", "-c", "cat >> ${join(folder, name)}"]`;

function changes(name: string): unknown[] {
  const lines = existsSync(join(folder, name)) ? readFileSync(join(folder, name), 'utf8').split('\n') : [];
  return lines.slice(0, -1).map((line): unknown => JSON.parse(line));
}

beforeAll(async () => {
  agent = await startLiveAgent(`-hcl=
    service { id = "web-1" name = "web" port = 80 }
    watches = [
      { type = "agent_service" service_id = "web-1" ${appendTo('service')} },
      { type = "connect_roots" ${appendTo('roots')} },
      { type = "connect_leaf" service = "web" ${appendTo('leaf')} },
      { type = "agent_service" ${appendTo('none')} },
      { type = "nodes" service_id = "web-1" ${appendTo('none')} }
    ]`);
});
afterAll(async () => {
  await agent.stop();
  rmSync(folder, { recursive: true });
});

describe("watches of the agent's own data", () => {
  it('agent_service runs its handler for each change of the service', async () => {
    const client = createClient({ address: agent.address });
    onTestFinished(() => client.close());
    await expect.poll(() => changes('service')).toMatchObject([{ ID: 'web-1', Port: 80 }]);
    await client.agent.registerService({ ID: 'web-1', Name: 'web', Port: 81 });
    await expect.poll(() => changes('service')).toMatchObject([{ Port: 80 }, { Port: 81 }]);
  });

  it('connect_roots and connect_leaf hand over certificates', async () => {
    await expect.poll(() => changes('roots').at(-1)).toMatchObject({ Roots: [{ Active: true }] });
    await expect
      .poll(() => changes('leaf').at(-1))
      .toMatchObject({ Service: 'web', PrivateKeyPEM: expect.stringContaining('PRIVATE KEY') });
  });

  it('need service_id exactly for agent_service', async () => {
    await expect.poll(() => agent.log()).toMatch(/Must specify a single service_id[^]*Invalid parameters: \[service_id\]/);
  });
});
