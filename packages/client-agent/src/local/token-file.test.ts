import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MemoryLogger } from '@lictor/base/testing';
import { loadConfig, NOTHING_REQUESTED, systemLoadEnvironment } from '@lictor/config/internal';
import { Secret } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openAgentTokens } from './token-file.ts';

function setUp(persists: boolean) {
  const dataDir = mkdtempSync(join(tmpdir(), 'lictor-tokens-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const hclFragments = [`acl { enabled = true enable_token_persistence = ${persists} tokens { agent = "configured" } }`];
  const config = { ...loadConfig({ ...NOTHING_REQUESTED, isDevMode: true, hclFragments }, systemLoadEnvironment), dataDir };
  const logger = new MemoryLogger();
  return { config, logger, file: join(dataDir, 'acl-tokens.json'), open: () => openAgentTokens(config, logger) };
}

describe("the agent's tokens", () => {
  it("are stored in Consul's format, for the owner only, and outlast reloads and restarts", async () => {
    const { config, file, logger, open } = setUp(true);
    const tokens = open();
    await Promise.all([tokens.set('agent', new Secret('a')), tokens.set('configFileRegistration', new Secret('b'))]);
    expect(readFileSync(file, 'utf8')).toBe('{"agent":"a","config_file_service_registration":"b"}');
    expect(statSync(file).mode & 0o777).toBe(0o600);
    tokens.reload({ ...config.tokens, agent: new Secret('changed') });
    expect(logger.lines).toMatchObject([{ message: 'acl.tokens.agent is not used: a stored token takes precedence' }]);
    expect([tokens.forAgent().reveal(), open().forAgent().reveal()]).toEqual(['a', 'a']);
  });

  it('without persistence give way to a reload that changes them, and to no other', async () => {
    const { config, open } = setUp(false);
    const tokens = open();
    await tokens.set('agent', new Secret('a'));
    tokens.reload({ ...config.tokens, dns: new Secret('d') });
    expect([tokens.forAgent().reveal(), tokens.forDns().reveal()]).toEqual(['a', 'd']);
    tokens.reload({ ...config.tokens, agent: new Secret('changed') });
    expect(tokens.forAgent().reveal()).toBe('changed');
    expect(readdirSync(config.dataDir)).toEqual([]);
  });

  it('are read under their old names', () => {
    const { file, open } = setUp(true);
    writeFileSync(file, '{"agent_master":"old"}');
    expect(open().get('agentRecovery').reveal()).toBe('old');
  });

  it.each(['{"agent": canary', '{"agent":["canary"]}', '"canary"'])('survive the file %s, which is kept and not printed', (text) => {
    const { file, logger, open } = setUp(true);
    writeFileSync(file, text);
    expect(open().forAgent().reveal()).toBe('configured');
    expect(readFileSync(`${file}.damaged`, 'utf8')).toBe(text);
    expect(JSON.stringify(logger)).toContain('stored tokens are not');
    expect(JSON.stringify(logger)).not.toContain('canary');
  });

  it('report a failed write', async () => {
    const { file, open } = setUp(true);
    mkdirSync(`${file}.tmp`);
    await expect(open().set('dns', new Secret('d'))).rejects.toThrow('the token is in use, but could not be stored');
  });
});
