import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createCsr, parseCsr } from '../../csr/csr.ts';
import { generatePrivateKey } from '../../keys/keys.ts';
import { createTestCa, TEST_CLUSTER_ID } from '../../testing/index.ts';
import { pluginCaProvider } from '../factories.ts';
import { CommandCaProvider, type CommandResult, MAX_RUNNING_SIGNS } from '../plugin/command.ts';
import { createCommandCaProvider } from './command.ts';

const OPTIONS = { clusterId: TEST_CLUSTER_ID, datacenter: 'dc1', config: {}, state: null };

function configure(script: string, signal?: AbortSignal): Promise<void> {
  return createCommandCaProvider(['sh', '-c', script]).configure(OPTIONS, signal);
}

function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-plugin-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

function answer(value: object): Promise<CommandResult> {
  return Promise.resolve({ exit: 0, stdout: JSON.stringify(value), stderr: '' });
}

describe('a command', () => {
  it.each([
    ['echo busy >&2; exit 75', { code: 'rate-limited', message: 'configure: the command ended with exit code 75: busy' }],
    ['exit 78', { code: 'invalid-config' }],
    ['kill -TERM $$', { name: 'Error', message: 'configure: the command ended with SIGTERM' }],
    ['echo "PRIVATE KEY"', { message: "configure: the command's output is not a JSON object" }],
    [`echo '{"CrossSigns": "yes"}'`, { message: "configure: the command's output has a wrong type in CrossSigns" }],
    ['head -c 2000000 /dev/zero', { message: 'the answer is larger than 1048576 bytes' }],
    ['printf "%05000d\\nlast\\n" 0 >&2; exit 1', { message: 'configure: the command ended with exit code 1: ...\nlast' }],
  ])('fails clearly: %s', async (script, error) => {
    await expect(configure(script)).rejects.toMatchObject(error);
  });

  it('that does not exist is named', async () => {
    await expect(createCommandCaProvider(['/no/such/ca']).configure(OPTIONS)).rejects.toThrow('/no/such/ca ENOENT');
  });

  it('is killed with its children at an abort', async () => {
    const file = join(createFolder(), 'pid');
    const abort = new AbortController();
    const failure = expect(configure(`sleep 600 & echo $! >${file}.new; mv ${file}.new ${file}; wait`, abort.signal)).rejects.toThrow(
      'too slow',
    );
    await expect.poll(() => existsSync(file)).toBe(true);
    abort.abort(new Error('too slow'));
    await failure;
    const stat = `/proc/${readFileSync(file, 'utf8').trim()}/stat`;
    await expect.poll(() => !existsSync(stat) || readFileSync(stat, 'utf8').includes(') Z ')).toBe(true);
  });

  it('gets its state back in later operations, and can offer a chain and renewals', async () => {
    const { rootPem } = await createTestCa();
    const seen: unknown[] = [];
    const provider = new CommandCaProvider((operation, input) => {
      seen.push([operation, (JSON.parse(input) as { State: unknown }).State]);
      return answer({ State: { id: '1' }, RenewalState: { id: '2' }, RenewsIntermediate: true, Certificate: rootPem, Chain: rootPem });
    });
    await provider.configure(OPTIONS);
    await provider.generateRoot();
    expect([provider.state(), provider.renewalState(), provider.supportsCrossSigning()]).toEqual([{ id: '1' }, { id: '2' }, false]);
    expect([await provider.rootChain(), await provider.renewIntermediate()]).toEqual([rootPem, rootPem]);
    expect(seen).toEqual([
      ['configure', {}],
      ['root', { id: '1' }],
      ['renew-intermediate', { id: '1' }],
    ]);
  });

  it('cannot publish a key with its root', async () => {
    const { rootPem, signer } = await createTestCa();
    for (const fields of [{ Certificate: rootPem + signer.key.pem.reveal() }, { Certificate: rootPem, Chain: signer.key.pem.reveal() }]) {
      const provider = new CommandCaProvider(() => answer(fields));
      await provider.configure(OPTIONS);
      await expect(provider.generateRoot()).rejects.toThrow(/^root: (Certificate|Chain) must be /);
    }
  });

  it('signs a limited number of leaves at a time', async () => {
    const { rootPem } = await createTestCa();
    const provider = new CommandCaProvider(() => answer({ Certificate: rootPem }));
    await provider.configure(OPTIONS);
    await provider.generateRoot();
    const id = { kind: 'server', trustDomain: `${TEST_CLUSTER_ID}.consul`, datacenter: 'dc1' } as const;
    const request = { id, csr: parseCsr(createCsr({ id, key: await generatePrivateKey() })) };
    const running = Array.from({ length: MAX_RUNNING_SIGNS }, () => provider.sign(request));
    await expect(provider.sign(request)).rejects.toMatchObject({ code: 'rate-limited' });
    await Promise.all(running);
    await provider.sign(request);
  });
});

describe('a module', () => {
  it.each([
    ['throw new Error("broken");', 'cannot be loaded: broken'],
    ['export const provider = 1;', 'must export a function that returns a provider as its default'],
    ['export default () => ({ configure() {}, state() {} });', 'lacks generateRoot, activeLeafSigningCert, sign,'],
  ])('is loaded by configure, which names its fault: %s', async (text, message) => {
    const module = join(createFolder(), 'ca.mjs');
    writeFileSync(module, text);
    const provider = pluginCaProvider({ name: 'acme', code: { module }, timeoutMs: 5, secretKeys: ['Pin'] })();
    expect(provider).toMatchObject({ callTimeoutMs: 5, secretConfigKeys: ['Pin'] });
    await expect(provider.configure(OPTIONS)).rejects.toThrow(message);
  });
});
