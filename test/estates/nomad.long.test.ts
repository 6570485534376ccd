import { join } from 'node:path';
import { requires } from '@lictor/test-kit';
import { describe, it } from 'vitest';
import { createSandbox } from '../support/paste.ts';
import { ENVOY } from '../traffic/support/mesh.ts';
import { canFollow, Guide } from './guide.ts';

const isRoot = requires("root, for Nomad's bridge mode", process.getuid?.() === 0);

/** The machine's cgroups cannot be unmounted in a sandbox's user namespace. So Nomad takes only its folder, and runs as the real root. */
const NAMESPACES = ['unshare', '--net', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child'];

describe.skipIf(!isRoot || ENVOY === undefined || !canFollow('nomad', 'iptables', '/usr/lib/cni/bridge'))('real Nomad', () => {
  it('does what its guide shows and states', { timeout: 600_000 }, async () => {
    const { folder } = await createSandbox();
    const guide = await Guide.open('nomad', { folder, enter: [...NAMESPACES, 'bash', join(import.meta.dirname, 'nomad-host.sh')] });
    // Nomad keeps its allocations in TMPDIR, and the path of the xDS socket in one of them may have 107 bytes.
    await guide.run('export TMPDIR=/run\n');
    await guide.followUntil('nomad job stop');

    // A task may read all keys, nodes and services, by the policy that the page names.
    await guide.run(
      `lictor acl policy read -name policy-nomad-tasks -format=json | jq -r .Rules | xargs -n 7 | sort\n`,
      ['key', 'node', 'service'].map((resource) => `${resource}_prefix { policy = read }`).join('\n'),
    );

    // An ingress gateway runs with the page's policy.
    await guide.run(
      `lictor intention create edge api
      nomad job run -detach -var "envoy=$(command -v envoy)" '${join(import.meta.dirname, 'ingress.nomad.hcl')}' >/dev/null
      until curl -sf -m 2 10.77.0.1:8080; do sleep 0.5; done; echo
      nomad job stop -detach ingress >/dev/null
      while lictor catalog services | grep -q edge; do sleep 0.5; done\n`,
      'Created: edge => api (allow)\nhello from api',
    );

    // The tokens of the workloads end with their jobs.
    const logins = `lictor acl token list -format=json | jq -e 'any(.AuthMethod == "nomad-workloads")'`;
    await guide.run(`${logins}\n`, 'true');
    await guide.followUntil('kill $(jobs -p)');
    await guide.run(`while ${logins} >/dev/null; do sleep 0.5; done\n`);
    await guide.finish();
  });
});
