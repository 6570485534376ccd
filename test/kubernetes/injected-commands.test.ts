import { run } from '@lictor/cli/internal/testing';
import { admitPod, draftWith, namespaceWith, settingsWith } from '@lictor/kubernetes/internal/testing';
import { describe, expect, it } from 'vitest';

const ALL_FLAGS = {
  'connect-inject': 'true',
  proxy: 'envoy',
  'envoy-extra-args': '-l debug',
  'transparent-proxy-exclude-inbound-ports': '9000-9010',
  'transparent-proxy-exclude-outbound-ports': '25',
  'transparent-proxy-exclude-outbound-cidrs': '10.0.0.0/8',
  'transparent-proxy-exclude-uids': '0',
  'enable-metrics': 'true',
  'enable-metrics-merging': 'true',
  'service-metrics-port': '9090',
  'prometheus-ca-file': '/ca',
  'prometheus-cert-file': '/cert',
  'prometheus-key-file': '/key',
  'sidecar-proxy-lifecycle-graceful-port': '20601',
  'sidecar-proxy-lifecycle-graceful-startup-path': '/up',
  'sidecar-proxy-lifecycle-graceful-shutdown-path': '/down',
};

describe('the commands of injection', () => {
  const pod = draftWith(ALL_FLAGS, { containers: [{ name: 'app', readinessProbe: { tcpSocket: { port: 80 } } }] });
  const admission = admitPod(pod, namespaceWith(), { settings: settingsWith(), serverCaPem: 'PEM' });
  const containers = (admission.isAllowed && admission.changed?.spec?.initContainers) || [];

  /** Runs the command of an init container with a flag that keeps it from acting, and without waiting for a dataplane. */
  function rehearse(at: number, flag: string) {
    const { command = [], args = [] } = containers[at] ?? {};
    return run([...command.slice(1), flag, ...args.filter((argument) => !argument.startsWith('-wait-for-dataplane='))]);
  }

  it('give redirect-traffic values that it accepts', async () => {
    expect(await rehearse(1, '-dry-run')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('tcp dport 20000-20015 return') });
  });

  it('give the dataplane only flags that it has', async () => {
    expect(await rehearse(0, '-version')).toMatchObject({ exitCode: 0, stderr: '' });
  });

  it('need an address for the webhooks', async () => {
    expect(await run('kubernetes controller -webhook-addr 8443')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('-webhook-addr must be HOST:PORT or :PORT'),
    });
  });
});
