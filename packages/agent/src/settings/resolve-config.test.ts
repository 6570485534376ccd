import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { type FetchedLayer, NOTHING_REQUESTED, type RuntimeConfig, systemLoadEnvironment } from '@lictor/config/internal';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { loadAgentConfig } from '../load-config.ts';
import { resolveConfig, type ResolvedConfig } from './resolve-config.ts';
import type { FetchedSettings, SettingsSource } from './source.ts';

const SETTINGS: FetchedSettings = { options: { acl: { tokens: { agent: 'canary' } } } };

let dataDir: string;
let ownHcl: string;
let storedFile: string;
let clock: FakeClock;
let logger: MemoryLogger;
let stopping: AbortController;

beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'lictor-resolve-'));
  ownHcl = '';
  storedFile = join(dataDir, 'fetched-settings.json');
  [clock, logger, stopping] = [new FakeClock(), new MemoryLogger(), new AbortController()];
});
afterEach(() => rmSync(dataDir, { recursive: true }));

function resolve(fetchSettings: SettingsSource['fetchSettings'], isDevMode = false): Promise<ResolvedConfig> {
  const hclFragments = [`data_dir = ${JSON.stringify(dataDir)} bind_addr = "127.0.0.1"`];
  const loadConfig = (fetched?: FetchedLayer): RuntimeConfig =>
    loadAgentConfig({ ...NOTHING_REQUESTED, isDevMode, hclFragments: [...hclFragments, ownHcl], fetched }, systemLoadEnvironment);
  const inputs = { config: loadConfig(), loadConfig, settingsSource: { fetchSettings }, signal: stopping.signal };
  return resolveConfig(inputs, { clock, random: seededRandom(1), logger });
}

const loggedErrors = (): unknown[] => logger.lines.flatMap(({ fields }) => fields['error'] ?? []);
const neverAnswers = (): Promise<FetchedSettings> => new Promise(() => undefined);

describe('a source of settings', () => {
  it('is asked again after pauses that double from 1 s to a minute, less their jitter', async () => {
    const askedAtMs: number[] = [];
    const resolved = resolve(() => (askedAtMs.push(clock.monotonic()) < 9 ? Promise.reject(new Error('down')) : Promise.resolve(SETTINGS)));
    await clock.advance(200_000);
    expect((await resolved).config.tokens.agent.reveal()).toBe('canary');
    for (const [at, seconds] of [1, 2, 4, 8, 16, 32, 60, 60].entries()) {
      const pauseMs = askedAtMs[at + 1]! - askedAtMs[at]!;
      expect(pauseMs).toBeGreaterThanOrEqual(750 * seconds);
      expect(pauseMs).toBeLessThanOrEqual(1000 * seconds);
    }
    expect(clock.pendingTimers).toBe(0);
  });

  it('gets the files as they are at each attempt', async () => {
    const resolved = resolve(({ datacenter }) => (datacenter === 'east' ? Promise.resolve(SETTINGS) : Promise.reject(new Error('wrong'))));
    ownHcl = 'datacenter = "east"';
    await clock.advance(1000);
    expect(loggedErrors()).toEqual(['wrong']);
    await resolved;
  });

  it('has 30 s for an attempt, even if it ignores its signal', async () => {
    const fetchSettings = vi.fn<SettingsSource['fetchSettings']>().mockImplementationOnce(neverAnswers).mockResolvedValue(SETTINGS);
    const resolved = resolve(fetchSettings);
    await clock.advance(31_000);
    await resolved;
    expect(fetchSettings.mock.calls.map(([, signal]) => signal.aborted)).toEqual([true, false]);
    expect(loggedErrors()).toEqual(['no answer within 30s']);
  });

  it.each([
    ['an invalid value', { options: { encrypt: 'canary' } }, 'encrypt has invalid key'],
    ['an option that cannot be fetched', { options: { enable_script_checks: true } }, 'can set enable_script_checks'],
    ['an invalid CA', { options: {}, caPems: ['nothing'] }, 'Failed to load TLS files'],
  ])('is asked again after %s, which is not stored', async (_case, settings, error) => {
    const resolved = resolve(vi.fn<SettingsSource['fetchSettings']>().mockResolvedValueOnce(settings).mockResolvedValue(SETTINGS));
    await clock.advance(0);
    expect(loggedErrors()).toEqual([expect.stringContaining(error)]);
    expect(existsSync(storedFile)).toBe(false);
    await clock.advance(1_000);
    expect((await resolved).config.internalRpcTls.caFile).toBe('');
    expect(JSON.stringify(logger.lines)).not.toContain('canary');
  });

  it.each([
    ['an attempt', neverAnswers],
    ['a pause', () => Promise.reject(new Error('down'))],
  ])('is given up when the agent stops during %s', async (_case, fetchSettings) => {
    const resolved = resolve(fetchSettings);
    await clock.advance(0);
    stopping.abort();
    await expect(resolved).rejects.toMatchObject({ code: 'cancelled' });
    expect(clock.pendingTimers).toBe(0);
  });

  it('keeps the process alive for as long as the agent waits for it', async () => {
    const countTimers = (): number => process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length;
    const before = countTimers();
    const resolved = resolve(() => Promise.resolve(SETTINGS));
    expect(countTimers()).toBe(before + 1);
    await resolved;
    expect(countTimers()).toBe(before);
  });

  it('needs a data_dir', async () => {
    await expect(resolve(neverAnswers, true)).rejects.toThrow('needs a data_dir');
  });
});

describe('stored settings', () => {
  it('are set aside and fetched again when they are damaged, and the log does not quote them', async () => {
    writeFileSync(storedFile, '{"version":1,"options":{"encrypt":"canary');
    await resolve(() => Promise.resolve(SETTINGS));
    expect(readFileSync(`${storedFile}.damaged`, 'utf8')).toContain('encrypt');
    expect(JSON.parse(readFileSync(storedFile, 'utf8'))).toEqual({ version: 1, ...SETTINGS, caPems: [] });
    expect(JSON.stringify(logger.lines)).not.toContain('canary');
  });

  it('keep the intention policy apart from the options, where it would stop a downgraded agent', async () => {
    await resolve(() => Promise.resolve({ options: { ...SETTINGS.options, default_intention_policy: 'deny' } }));
    expect(JSON.parse(readFileSync(storedFile, 'utf8'))).toHaveProperty('options', SETTINGS.options);
    expect((await resolve(neverAnswers)).config.defaultIntentionPolicy).toBe('deny');
  });

  it('stop the start when a newer version wrote them', async () => {
    writeFileSync(storedFile, '{"version":2}');
    await expect(resolve(neverAnswers)).rejects.toThrow('written by a newer version');
    expect(readFileSync(storedFile, 'utf8')).toBe('{"version":2}');
  });
});
