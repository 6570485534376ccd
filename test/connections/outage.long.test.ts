import { IS_DEEP } from '@lictor/test-kit';
import { expect, it } from 'vitest';
import { LICTOR, missingPrograms, run } from '../support/process.ts';

/** The kernel's keep-alive timers cannot be moved, so the outage takes real time. It begins shortly before the first probe. */
const SCRIPT = `
  ip link set lo up
  {
    "$0" agent -dev &
    until "$0" catalog nodes | grep -q 127; do sleep 0.2; done
    socat TCP-LISTEN:9000,fork PIPE &
    "$0" connect proxy -service db -service-addr 127.0.0.1:9000 -listen 127.0.0.1:9001 -register &
    "$0" connect proxy -service web -upstream db:9002 &
    until echo ready | socat - TCP:127.0.0.1:9002 | grep -q ready; do sleep 0.2; done
  } >&2
  {
    echo before
    sleep 25
    nft 'add table ip loss; add chain ip loss in { type filter hook input priority 0; }; add rule ip loss in tcp dport 9001 drop; add rule ip loss in tcp sport 9001 drop'
    sleep 60
    nft delete table ip loss
    echo after
  } | socat -t 30 - TCP:127.0.0.1:9002
`;

it.runIf(IS_DEEP && missingPrograms('unshare', 'nft', 'socat').length === 0)(
  'an idle connection survives a minute in which all packets are lost',
  async () => {
    // All processes of the namespaces end with the script.
    const namespaces = ['--map-root-user', '--net', '--pid', '--mount-proc', '--kill-child'];
    const { stdout, stderr } = await run('unshare', [...namespaces, 'sh', '-ec', SCRIPT, LICTOR], { timeoutMs: 300_000 });
    expect(stdout, stderr).toBe('before\nafter\n');
  },
);
