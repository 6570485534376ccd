import { describe, it } from 'vitest';
import { createSandbox } from '../support/paste.ts';
import { canFollow, Guide } from './guide.ts';

describe.skipIf(!canFollow('vault'))('real Vault', () => {
  it('does what its guide shows and states', { timeout: 600_000 }, async () => {
    const guide = await Guide.open('vault', await createSandbox());
    await guide.followUntil('kill $(jobs -p)');

    // The sealed node's check is critical, and DNS names the active one.
    await guide.run(
      `until curl -s -H 'X-Consul-Token: root' 127.0.0.1:8500/v1/health/state/critical | jq -er '.[].ServiceID'; do sleep 0.5; done
      new_token -templated-policy builtin/dns | lictor acl set-agent-token dns - >/dev/null
      node -e "dns.setServers(['127.0.0.1:8600']); dns.promises.resolveSrv('active.vault.service.consul').then((all) => console.log(all.map(({ port }) => port).join()))"\n`,
      'vault:127.0.0.1:8200\n8210',
    );

    // A role of the secrets engine can name roles and identities.
    await guide.run(
      `lictor acl role create -name clerk -policy-name shop >/dev/null
      vault write consul/roles/all consul_roles=clerk service_identities=web node_identities=dev:dc1 >/dev/null
      lictor acl token read -self -format=json -token "$(vault read -field=token consul/creds/all)" |
        jq -r '.Roles[].Name, .ServiceIdentities[].ServiceName, .NodeIdentities[].NodeName'\n`,
      'clerk\nweb\ndev',
    );

    // An entry of 380 KiB fits into a transaction, and one of 390 KiB does not.
    await guide.run(
      `put() { head -c $1 /dev/zero | tr '\\0' x | vault kv put kv/large value=- 2>&1; }
      put 380K
      put 390K | grep 'too large'\n`,
      'Success! Data written to: kv/large\n… too large, max size: 524288 bytes. See …txn_max_req_len.',
    );
    await guide.finish();
  });
});
