import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connectToKubernetes } from '@lictor/kubernetes';
import { type KubeApi, namesOf, NAMESPACES, SECRETS, SERVICE_ACCOUNTS, settingsWith } from '@lictor/kubernetes/internal/testing';
import { createClient } from '@lictor/sdk';
import { BIN, ControlPlane } from '../../support/control-plane.ts';
import { freePorts, LICTOR, run, TestProcess, until } from '../../support/process.ts';
import { CHART } from './chart.ts';

const TOKEN = '0f6d1c52-0b6e-4f0a-9c1d-2e5f8a7b6c4d';
const settings = settingsWith();

/** Starts what the built controller needs to run as a process: a control plane without nodes, and a server. All of it ends with `stack`. */
export async function startRelease(stack: AsyncDisposableStack) {
  const plane = stack.adopt(new ControlPlane(), (each) => each.stop());
  await plane.start();
  const kubeconfig = join(plane.folder, 'admin.conf');
  const kube = stack.adopt(connectToKubernetes(kubeconfig, {}), (each) => each.close());
  const start = (...args: string[]): TestProcess =>
    stack.adopt(new TestProcess(LICTOR, args, { cwd: plane.folder }), async (each) => void (await each.stop('SIGKILL')));
  await prepareRelease(plane, kube, kubeconfig);

  const [http, server, serf_lan, webhooks] = await freePorts(4);
  const acl = { enabled: true, default_policy: 'deny', tokens: { initial_management: TOKEN, agent: TOKEN } };
  const ports = { http, server, serf_lan, serf_wan: -1, dns: -1, grpc: -1, grpc_tls: -1 };
  writeFileSync(join(plane.folder, 'server.json'), JSON.stringify({ acl, ports, server: true, bootstrap_expect: 1, data_dir: 'data' }));
  writeFileSync(join(plane.folder, 'settings.json'), JSON.stringify(settings));
  const agent = start('agent', '-config-file=server.json', '-bind=127.0.0.1');
  const servers = stack.use(createClient({ address: `127.0.0.1:${http}`, token: TOKEN }));
  await until(
    () => servers.acl.tokens.self(),
    () => `the server leads:\n${agent.output}`,
    { retryErrors: true },
  );

  const flags = `-settings=settings.json -kubeconfig=admin.conf -http-addr=127.0.0.1:${http} -token=${TOKEN} -webhook-addr=127.0.0.1:${webhooks}`;
  return { plane, kube, servers, startController: () => start('kubernetes', 'controller', ...flags.split(' ')) };
}

/** Creates what the controller's parts wait for: the chart's definitions, and the reviewer's Secret. */
async function prepareRelease(plane: ControlPlane, kube: KubeApi, kubeconfig: string): Promise<void> {
  const env = { KUBECONFIG: kubeconfig, HOME: plane.folder };
  const chart = await run(join(BIN, 'helm'), ['template', 'lictor', CHART, '--namespace=lictor'], { env });
  const definitions = chart.stdout.split(/^---$/m).filter((text) => text.includes('\nkind: CustomResourceDefinition\n'));
  const applied = await run(join(BIN, 'kubectl'), ['create', '--validate=false', '-f', '-'], { env, input: definitions.join('---') });
  if (applied.code !== 0) throw new Error(chart.stderr + applied.stderr);
  const metadata = { namespace: 'lictor', name: namesOf(settings).reviewer };
  await kube.create(NAMESPACES, { metadata: { name: 'lictor' } });
  await kube.create(SERVICE_ACCOUNTS, { metadata });
  const path = `/api/v1/namespaces/lictor/serviceaccounts/${metadata.name}/token`;
  const { status } = await plane.write<{ status: { token: string } }>('POST', path, {});
  await kube.create(SECRETS, {
    metadata,
    data: { token: btoa(status.token), 'ca.crt': readFileSync(join(plane.folder, 'ca.pem'), 'base64') },
  });
}
