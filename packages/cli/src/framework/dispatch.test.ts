import { describe, expect, it } from 'vitest';
import { run } from '../testing/run.ts';

describe('a command line', () => {
  it('without a command lists all commands and ends with 127', async () => {
    const { exitCode, stdout, stderr } = await run('bogus');
    expect([exitCode, stdout]).toEqual([127, '']);
    expect(stderr).toMatch(/^Usage: lictor \[--version\] \[--help\] <command> \[<args>\]\n\nAvailable commands are:\n/);
    expect((await run([])).exitCode).toBe(127);
  });

  it('with a group shows its subcommands and ends with 1', async () => {
    const { exitCode, stdout, stderr } = await run('kv');
    expect([exitCode, stdout]).toEqual([1, '']);
    expect(stderr).toContain('Usage: lictor kv <subcommand>');
    expect(stderr).toMatch(/\n {4}delete {4}Delete a key/);
    expect((await run('intention bogus')).exitCode).toBe(1);
    expect((await run('connect ca')).stderr).toContain('get-config');
  });

  it('with a help flag prints help on standard output', async () => {
    for (const line of ['kv put -h', 'kv put --help', 'kv put -help foo', '-h kv put']) {
      const { exitCode, stdout } = await run(line);
      expect([exitCode, stdout.split('\n')[0]]).toEqual([0, 'Usage: lictor kv put [options] KEY [DATA]']);
    }
    expect((await run('--help')).exitCode).toBe(0);
  });

  it('treats the word help as a help flag, before a command and in a group', async () => {
    for (const line of ['help kv put', 'kv help put']) {
      const { exitCode, stdout } = await run(line);
      expect([exitCode, stdout.split('\n')[0]]).toEqual([0, 'Usage: lictor kv put [options] KEY [DATA]']);
    }
    expect(await run('help')).toEqual(await run('--help'));
    expect(await run('kv help')).toEqual(await run('kv --help'));
    expect((await run('help memebrs')).stderr).toContain('Did you mean "members"?');
  });

  it('passes arguments after -- to the command', async () => {
    expect((await run('keygen -- -h')).stdout).toMatch(/^[A-Za-z0-9+/]{43}=\n$/);
  });

  it('with -v shows the version', async () => {
    const versions = await Promise.all(['version', '-v', '--version'].map((line) => run(line)));
    expect(new Set(versions.map(({ stdout }) => stdout)).size).toBe(1);
    expect(versions[0]?.stdout).toBe(
      'Consul v1.21.0\nBuild Date 1970-01-01T00:00:01Z\nProtocol 2 spoken by default, understands 2 to 3 (agent will automatically use protocol >2 when speaking to compatible agents)\nLictor v0.4.0\n\n',
    );
  });

  it('with an unknown flag names it and shows the help', async () => {
    const { exitCode, stderr } = await run('agent -bogus');
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/^flag provided but not defined: -bogus\nUsage: lictor agent/);
  });

  it.each([
    ['memebrs', 'There is no command "memebrs". Did you mean "members"?'],
    ['intentions list', 'There is no command "intentions". Did you mean "intention"?'],
    ['bogus', 'There is no command "bogus".'],
    ['resource list', expect.stringContaining("Consul's v2 resource API is not part of Lictor")],
    ['kv gte foo', 'There is no command "gte". Did you mean "get"?'],
    ['connect ca set-confg', 'There is no command "set-confg". Did you mean "set-config"?'],
    ['agent -data_dir=x', 'There is no flag -data_dir. Did you mean -data-dir?'],
    ['members -stauts=alive', 'There is no flag -stauts. Did you mean -status?'],
  ])('%s gets a hint at the end', async (line, hint) => {
    expect((await run(line)).stderr.split('\n').at(-2)).toEqual(hint);
  });

  it('gets no hint for a short unknown word or without a command', async () => {
    expect((await run('agent -qqq')).stderr).not.toContain('Did you mean');
    expect((await run([])).stderr).not.toContain('There is no command');
    expect((await run('kv')).stderr).not.toContain('There is no command');
  });

  it('with flags before the command explains the order', async () => {
    const { exitCode, stderr } = await run('-token=x kv get a');
    expect(exitCode).toBe(1);
    expect(stderr).toContain('Invalid flags before the subcommand.');
  });
});

describe('shell completion', () => {
  it('offers subcommands, then flags', async () => {
    expect((await run([], { env: { COMP_LINE: 'lictor kv p' } })).stdout).toBe('put\n');
    expect((await run([], { env: { COMP_LINE: 'lictor kv put -ca' } })).stdout).toBe('-ca-file\n-ca-path\n-cas\n');
    expect((await run([], { env: { COMP_LINE: 'lictor ' } })).stdout).toContain('agent\n');
    expect((await run([], { env: { COMP_LINE: 'lictor kv put foo ' } })).stdout).toBe('');
  });

  it('prints a script for each shell', async () => {
    expect((await run('completion bash')).stdout).toBe("complete -C '/usr/bin/lictor' lictor\n");
    expect((await run('completion zsh')).stdout).toContain('bashcompinit');
    expect((await run('completion fish')).stdout).toContain('complete -f -c lictor');
    expect((await run('completion tcsh')).exitCode).toBe(1);
  });
});
