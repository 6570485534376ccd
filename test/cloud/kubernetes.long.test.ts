import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { systemClock } from '@lictor/base/system';
import { discover } from '@lictor/cloud';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { ControlPlane, hasKubernetes } from '../support/control-plane.ts';

describe.runIf(hasKubernetes())('provider=k8s with a real API server', () => {
  let kubernetes: ControlPlane;
  let kubeconfig: string;

  interface PodPlan {
    readonly namespace?: string;
    readonly app?: string;
    readonly port?: string;
    readonly status: object;
  }

  async function createPod(name: string, { namespace = 'default', app = 'server', port, status }: PodPlan): Promise<void> {
    const pods = `/api/v1/namespaces/${namespace}/pods`;
    const ports = [
      { name: 'serf', containerPort: 8301, hostPort: 9301 },
      { name: 'inner', containerPort: 7000 },
    ];
    await kubernetes.write('POST', pods, {
      metadata: { name, labels: { app }, annotations: { 'consul.hashicorp.com/auto-join-port': port } },
      spec: { containers: [{ name: 'lictor', image: 'lictor', ports }] },
    });
    await kubernetes.write('PATCH', `${pods}/${name}/status`, { status: { phase: 'Running', ...status } });
  }

  function search(args: Record<string, string>, machine: Partial<Parameters<typeof discover>[1]> = {}): Promise<readonly string[]> {
    const deps = { clock: systemClock, env: { HOME: kubernetes.folder }, ...machine };
    return discover({ provider: 'k8s', args }, deps, new AbortController().signal);
  }

  beforeAll(async () => {
    kubernetes = new ControlPlane();
    kubeconfig = join(kubernetes.folder, 'admin.conf');
    await kubernetes.start();
    const at = (number: number) => ({ podIP: `10.244.0.${number}`, hostIP: `10.200.0.${number}` });
    const ready = (status: string) => ({ conditions: [{ type: 'Ready', status }] });
    await Promise.all([
      createPod('a-ready', { status: { ...at(1), ...ready('True') } }),
      createPod('b-named-port', { port: 'serf', status: at(2) }),
      createPod('c-numbered-port', { port: '8400', status: { ...at(3), podIP: 'fd00::3' } }),
      createPod('d-no-host-port', { port: 'inner', status: at(4) }),
      createPod('not-ready', { status: { ...at(5), ...ready('False') } }),
      createPod('pending', { status: { ...at(6), phase: 'Pending' } }),
      createPod('no-address', { status: {} }),
      createPod('unknown-port', { port: 'other', status: at(7) }),
      createPod('web', { app: 'web', status: at(8) }),
    ]);
  }, 300_000);
  afterAll(() => kubernetes.stop());

  it.each([
    [{ label_selector: 'app=server' }, ['10.244.0.1', '10.244.0.2:8301', '[fd00::3]:8400', '10.244.0.4:7000']],
    [{ label_selector: 'app notin (web)', host_network: 'true' }, ['10.200.0.1', '10.200.0.2:9301', '10.200.0.3:8400']],
    [{ field_selector: 'metadata.name=web' }, ['10.244.0.8']],
    [{ namespace: 'missing' }, []],
  ])('finds the ready pods of %j', async (args, expected) => {
    expect(await search({ kubeconfig, ...args })).toEqual(expected);
  });

  it('reads all pages', async () => {
    await kubernetes.write('POST', '/api/v1/namespaces', { metadata: { name: 'many' } });
    for (let number = 1; number <= 101; number++)
      await createPod(`p${number}`, { namespace: 'many', status: { podIP: `10.1.0.${number}` } });
    expect(await search({ kubeconfig, namespace: 'many' })).toHaveLength(101);
  });

  it("reports the server's reason", async () => {
    await expect(search({ kubeconfig, label_selector: 'a b' })).rejects.toThrow(/status 400: .*found 'b'/);
    await expect(search({ kubeconfig: kubernetes.kubeconfig('wrong', { token: 'canary' }) })).rejects.toThrow(/status 401: Unauthorized$/);
  });

  it("needs only the right to list pods, for a pod's service account", async () => {
    const [accounts, rbac] = ['/api/v1/namespaces/default/serviceaccounts', '/apis/rbac.authorization.k8s.io/v1/namespaces/default'];
    const metadata = { name: 'joiner' };
    await kubernetes.write('POST', accounts, { metadata });
    const { status } = await kubernetes.write<{ status: { token: string } }>('POST', `${accounts}/joiner/token`, { spec: {} });
    const inPod = () =>
      search(
        { label_selector: 'app=web' },
        {
          env: { HOME: kubernetes.folder, KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: new URL(kubernetes.url).port },
          readText: async (path) =>
            basename(path) === 'token' ? status.token : readFile(path.replace(/.*ca\.crt$/, join(kubernetes.folder, 'ca.pem')), 'utf8'),
        },
      ).catch(String);
    await expect.poll(inPod).toContain('"system:serviceaccount:default:joiner" cannot list resource "pods"');
    await kubernetes.write('POST', `${rbac}/roles`, { metadata, rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['list'] }] });
    const binding = { metadata, roleRef: { kind: 'Role', ...metadata }, subjects: [{ kind: 'ServiceAccount', ...metadata }] };
    await kubernetes.write('POST', `${rbac}/rolebindings`, binding);
    await expect.poll(inPod).toEqual(['10.244.0.8']);
  });

  it('leads a client agent to its server, and to the one that replaces it', async () => {
    const start = async (name: string, ...flags: string[]): Promise<TestAgent> => {
      const agent = await TestAgent.create();
      onTestFinished(() => agent.stop());
      if (flags.includes('-dev')) {
        await createPod(name, { app: 'agent', port: String(agent.ports['serf-lan']), status: { podIP: '127.0.0.1' } });
      }
      return agent.start(`-node=${name}`, '-bind=127.0.0.1', ...flags);
    };
    const first = await start('first', '-dev');
    const entry = `provider=k8s kubeconfig="${kubeconfig}" label_selector="app=agent"`;
    const client = await start('client', '-data-dir=data', '-retry-interval=200ms', `-retry-join=${entry}`);
    await first.lictor('leave');
    const second = await start('second', '-dev');
    const nodes = async () => (await second.json<{ Node: string }[]>('/v1/catalog/nodes')).map(({ Node }) => Node);
    await expect.poll(nodes).toContain('client');
    expect(client.process.output).toContain('no server is alive');
  });
});
