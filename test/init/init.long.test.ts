/** Runs the commands that `init` prints, from a workstation and over IPv6. test/release has the guide with systemd and IPv4. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { canPaste } from '../support/paste.ts';
import { until } from '../support/process.ts';
import { commandsIn, createWorkstation, PATIENT } from './workstation.ts';

it.skipIf(!canPaste('curl', 'openssl'))('a cluster starts, grows and is renewed as init prints', { timeout: 600_000 }, async () => {
  const { folder, sh, asOperator } = await createWorkstation();
  /** The last command is the doctor's. It waits for the catalog, because the stand-in of systemd does not wait for the agents. */
  const follow = async (printed: string, nodes: readonly string[]): Promise<void> => {
    const commands = commandsIn(printed);
    const doctor = commands.pop() ?? '';
    await sh(commands.join('\n'));
    const logOf = (node: string) => readFileSync(join(folder, 'machines', node, 'agent.log'), 'utf8');
    await until(
      () => nodes.every((node) => logOf(node).includes('Synced node info')),
      () => nodes.map(logOf).join('\n'),
      PATIENT,
    );
    expect(await until(() => asOperator(`${doctor} -fail-on info`), 'the doctor is content', PATIENT)).toContain('No findings.');
  };

  const servers = '-server s1=fd00::1 -server s2=fd00::2 -server s3=fd00::3';
  await follow(await sh(`lictor init ${servers} -client c1=fd00::4 -client c2=fd00::5`), ['1', '2', '3', '4', '5']);
  await until(() => sh('ls machines/*/lib/lictor/snapshots/*.snap'), 'the first snapshot', PATIENT);

  // A node's tokens do their own work, and change no other node.
  const onClient = (script: string) => sh(`ssh root@fd00::4 '${script}'`);
  const curlWith = (token: string) => `curl -sS -H "X-Consul-Token: $(cat /etc/${token}.token)" 127.0.0.1:8500/v1`;
  const lookup = 'dns.setServers([process.argv[1]]); dns.resolve6(process.argv[2], console.log)';
  expect(await onClient(`node -e "${lookup}" 127.0.0.1:8600 s2.node.consul`)).toContain('fd00::2');
  await asOperator('lictor services register -name web');
  expect(await sh(`ssh root@fd00::1 '${curlWith('lictor/node-proxy')}/agent/services'`)).toContain('web');
  // The agent keeps the management token for this registration, which the production check reports.
  await asOperator('lictor services deregister -id web');
  for (const token of ['lictor.d/agent', 'lictor.d/dns', 'lictor/node-proxy']) {
    expect(await onClient(`${curlWith(token)}/catalog/deregister -X PUT -d "{\\"Node\\": \\"c2\\"}"`)).toContain(
      "lacks permission 'node:write'",
    );
  }

  // Other machines reach a server's API only with a certificate.
  await expect(onClient('curl -sS "http://[fd00::1]:8500/v1/status/leader"')).rejects.toThrow('curl: (7)');
  const https = 'curl -sS --cacert "$CONSUL_CACERT" "$CONSUL_HTTP_ADDR/v1/status/leader"';
  expect(await asOperator(`${https} --cert "$CONSUL_CLIENT_CERT" --key "$CONSUL_CLIENT_KEY"`)).toContain(':8300');
  await expect(asOperator(https)).rejects.toThrow('curl: (');

  // An install script refuses the machine of another node, and that of another cluster, whose servers get no tokens either.
  await expect(sh('./lictor-cluster/s1/install.sh root@fd00::4')).rejects.toThrow('does not have the address fd00::1');
  await expect(sh(`lictor init -dir other ${servers}; other/s1/install.sh root@fd00::1`)).rejects.toThrow('another node or cluster');
  expect(await sh('lictor init -dir other -client c9=fd00::9')).toMatch(/lictor init tokens -dir=other.*tokens do not exist yet/s);

  // A new node gets the cluster's gossip key, not an outdated one from the folder.
  await sh('lictor keygen >lictor-cluster/operator/gossip.key');
  const added = await sh('lictor init -server s4=fd00::6');
  expect(added).toContain('Created the tokens of s4.');
  // A busy member can miss the keyring's query, which `init tokens` repeats.
  const compareKeys = 'cmp lictor-cluster/s1/gossip.key lictor-cluster/s4/gossip.key || { lictor init tokens; false; }';
  await until(() => sh(compareKeys).then(() => true), "s4 has the cluster's key", PATIENT);
  await follow(added, ['6']);
  expect(await asOperator('lictor operator raft list-peers')).toMatch(/^s4 /m);
  expect(await sh('cat machines/4/etc/lictor.d/agent.hcl')).toMatch(/^retry_join.*fd00::6/m);

  // A renewal reaches the port of Raft, and keeps what was edited on the machine.
  await sh('echo "# edited" >>machines/2/etc/lictor.d/agent.hcl');
  await follow(await sh('lictor init renew'), []);
  expect(await sh('cat machines/2/etc/lictor.d/agent.hcl')).toContain('# edited');
  const renewed = new X509Certificate(await sh('cat lictor-cluster/s2/cert.pem')).toString();
  const handshake = 'openssl s_client -connect "[fd00::2]:8300" -alpn h2 -cert "$CONSUL_CLIENT_CERT" -key "$CONSUL_CLIENT_KEY"';
  await until(async () => (await asOperator(handshake)).includes(renewed), 'the new certificate', PATIENT);
});
