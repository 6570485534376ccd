import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { LICTOR, missingPrograms, run } from '../support/process.ts';
import { ENVOY } from '../traffic/support/mesh.ts';

const isRoot = process.getuid?.() === 0;
const missing = missingPrograms('nomad', 'unshare', 'nsenter', 'ip', 'iptables', 'curl', '/usr/lib/cni/bridge');
if (!isRoot && process.env['CI'] === 'true') throw new Error("CI must run as root for Nomad's bridge mode");
if (!isRoot) process.stderr.write("skipped: Nomad's bridge mode needs root\n");

describe.skipIf(!isRoot || missing.length > 0 || ENVOY === undefined)('a job of real Nomad', () => {
  it('serves a service with a sidecar through a TCP ingress gateway', async () => {
    const namespaces = ['--net', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child'];
    const script = [join(import.meta.dirname, 'run-job.sh'), LICTOR, ENVOY ?? '', process.execPath];
    const { stdout, stderr } = await run('unshare', [...namespaces, 'bash', ...script], { timeoutMs: 400_000 });
    expect(stdout, stderr).toBe('hello from api');
  }, 420_000);
});
