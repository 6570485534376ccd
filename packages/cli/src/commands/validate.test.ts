import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { run } from '../testing/run.ts';

const folder = mkdtempSync(join(tmpdir(), 'lictor-validate-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('validate', () => {
  it('accepts a configuration for another machine, and warns about missing parts of this one', async () => {
    const file = join(folder, 'agent.hcl');
    writeFileSync(file, `data_dir = "/nowhere" bind_addr = "{{ GetInterfaceIP \\"no-such-interface\\" }}"`);
    const { exitCode, stdout, stderr } = await run(['validate', file]);
    expect([exitCode, stdout]).toEqual([0, 'Configuration is valid!\n']);
    expect(stderr).toContain('On this machine: bind_addr cannot be empty');
  });

  it('checks TLS files as the agent does, and accepts missing ones', async () => {
    const file = join(folder, 'tls.hcl');
    const validate = async (caFile: string) => {
      writeFileSync(file, `data_dir = "/nowhere" bind_addr = "127.0.0.1" tls { https { ca_file = ${JSON.stringify(caFile)} } }`);
      return run(['validate', file]);
    };
    const wrong = await validate(file);
    expect([wrong.exitCode, wrong.stderr]).toEqual([
      1,
      expect.stringMatching(/tls\.hcl holds no PEM text.*a certificate in PEM is needed/),
    ]);
    const absent = await validate('/nowhere/ca.pem');
    expect([absent.exitCode, absent.stderr]).toEqual([0, expect.stringContaining('/nowhere/ca.pem: no such file or directory')]);
  });
});

describe('validate -production', () => {
  const file = join(folder, 'client.hcl');
  writeFileSync(
    file,
    'data_dir = "/nowhere" bind_addr = "127.0.0.1" retry_join = ["127.0.0.1"] acl { enabled = true default_policy = "deny" }',
  );

  it('names each broken rule with its remedy, also with -quiet', async () => {
    const { exitCode, stdout } = await run(['validate', '-production', '-quiet', file]);
    expect([exitCode, stdout]).toEqual([
      2,
      expect.stringMatching(/^gossip-key: .*\n +Remedy: .*keygen.*\nrpc-outgoing: .*\n +Remedy: .*\n$/),
    ]);
  });

  it('passes when the broken rules are skipped', async () => {
    const outcome = await run(['validate', '-production', '-skip=gossip-key', '-skip=rpc-outgoing', file]);
    expect(outcome).toMatchObject({ exitCode: 0, stdout: 'Configuration is valid for production!\n' });
    expect(outcome.stderr).toMatch(/^Not checked, because the cluster stores the settings: .*anonymous-token.*\n$/);
  });

  it.each([
    ['addresses { http = TEMPLATE }', 'plain-http'],
    ['client_addr = TEMPLATE', 'plain-http, public-dns'],
    ['client_addr = TEMPLATE addresses { http = "127.0.0.1" } ports { grpc = 8502 dns = -1 }', 'plain-grpc'],
  ])("names the rules that %s leaves to the agent's machine", async (setting, rules) => {
    const more = join(folder, 'template.hcl');
    writeFileSync(more, setting.replace('TEMPLATE', JSON.stringify('{{ GetInterfaceIP "absent7" }}')));
    expect((await run(['validate', '-production', file, more])).stderr).toContain(`address templates depend on the machine: ${rules}.`);
  });

  it.each([
    [['-production', '-skip=gosip-key'], 'Unknown rule: gosip-key. The rules are dev-mode, acl,'],
    [['-skip=acl'], '-skip requires -production'],
  ])('refuses %j', async (flags, message) => {
    expect(await run(['validate', ...flags, file])).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(message) });
  });
});
