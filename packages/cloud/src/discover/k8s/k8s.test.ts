import { generatePrivateKey } from '@lictor/pki/internal';
import { hasOpenssl, openssl } from '@lictor/pki/testing';
import { beforeAll, describe, expect, it } from 'vitest';
import { search } from '../../testing/search.ts';
import { serve } from '../../testing/server.ts';

// test/cloud/kubernetes.long.test.ts has selectors, pages, ports and permissions, against a real API server.
const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const POD = { status: { phase: 'Running', podIP: '10.0.0.1' } };
let tls: { key: string; cert: string };

beforeAll(async () => {
  if (!hasOpenssl) return;
  const key = (await generatePrivateKey()).pem.reveal();
  tls = { key, cert: openssl('req -x509 -key key -subj /CN=api -addext subjectAltName=IP:127.0.0.1,DNS:api.test'.split(' '), { key }) };
});

const startApi = () => serve(() => [200, { items: [POD] }], tls);

function kubeconfig(url: string, user: object, cluster: object = { 'certificate-authority': 'ca.pem' }): string {
  return `
current-context: test
contexts: [{ name: other }, { name: test, context: { cluster: c, user: u } }]
clusters: [{ name: c, cluster: ${JSON.stringify({ server: url, ...cluster })} }]
users: [{ name: u, user: ${JSON.stringify(user)} }]`;
}

describe.runIf(hasOpenssl)('provider=k8s', () => {
  const plugin = { command: 'sh', args: ['-c', `echo '{"status":{"token":"'$NAME'"}}'`], env: [{ name: 'NAME', value: 'of-plugin' }] };

  it.each([
    [{ token: 'inline' }, 'Bearer inline'],
    [{ tokenFile: 'token' }, 'Bearer of-file'],
    [{ username: 'ada', password: 1234 }, `Basic ${btoa('ada:1234')}`],
    [{ exec: plugin }, 'Bearer of-plugin'],
  ])('logs in as the user %j of ~/.kube/config', async (user, authorization) => {
    const { url, received } = await startApi();
    const files = {
      '/home/ada/.kube/config': kubeconfig(url, user),
      '/home/ada/.kube/ca.pem': tls.cert,
      '/home/ada/.kube/token': 'of-file\n',
    };
    expect(await search(url, 'k8s', {}, { files, env: { PATH: process.env['PATH'] } })).toEqual(['10.0.0.1']);
    expect(received.map((request) => [request.url.pathname, request.headers.authorization])).toEqual([
      ['/api/v1/namespaces/default/pods', authorization],
    ]);
  });

  it('merges the files of KUBECONFIG', async () => {
    const { url, received } = await startApi();
    const files = {
      '/a': 'users: [{ name: u, user: { token: first, as: ada } }]',
      '/b': kubeconfig(url, { token: 'second' }),
      '/ca.pem': tls.cert,
    };
    await search(url, 'k8s', {}, { files, env: { KUBECONFIG: '/a:/missing:/b' } });
    expect(received[0]?.headers).toMatchObject({ authorization: 'Bearer first', 'impersonate-user': 'ada' });
  });

  it("uses the pod's service account without a kubeconfig", async () => {
    const { url, received } = await startApi();
    const env = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: new URL(url).port };
    await search(url, 'k8s', {}, { env, files: { [`${ACCOUNT}/token`]: 'of-pod', [`${ACCOUNT}/ca.crt`]: tls.cert } });
    expect(received[0]?.headers.authorization).toBe('Bearer of-pod');
  });

  it('verifies the server, unless the kubeconfig says not to', async () => {
    const { url, received } = await startApi();
    const searchWith = (cluster: object) => search(url, 'k8s', { kubeconfig: '/k' }, { files: { '/k': kubeconfig(url, {}, cluster) } });
    const ca = { 'certificate-authority-data': btoa(tls.cert) };
    await expect(searchWith({})).rejects.toThrow('self-signed certificate');
    await expect(searchWith({ ...ca, 'tls-server-name': 'other.test' })).rejects.toThrow('other.test');
    expect(received).toEqual([]);
    await searchWith({ ...ca, 'tls-server-name': 'api.test' });
    await searchWith({ 'insecure-skip-tls-verify': true });
  });

  it('sends no token without TLS', async () => {
    const { url, received } = await serve(() => [200, {}]);
    await search(url, 'k8s', { kubeconfig: '/k' }, { files: { '/k': kubeconfig(url, { token: 'canary' }, {}) } });
    expect(received[0]?.headers).not.toHaveProperty('authorization');
  });

  it.each<[(url: string) => string, RegExp]>([
    [() => 'a: b\ntoken: "canary', /^this is not a pod, and the kubeconfig cannot be used: \/k:2 is not YAML: \w+$/],
    [() => 'users: { a: [canary] }\ncontexts: 1', /\/k is not a kubeconfig$/],
    [() => 'current-context: gone', /\/k has no context "gone"$/],
    [(url) => kubeconfig(url, { 'auth-provider': { name: 'gcp' } }), /^auth-provider in a kubeconfig is not supported/],
    [(url) => kubeconfig(url, { exec: { command: '/bin/sh', args: ['-c', 'exit 3', 'canary'] } }, {}), /^\/bin\/sh has failed: 3$/],
  ])('explains the faulty kubeconfig %#', async (textOf, message) => {
    const { url } = await startApi();
    await expect(search(url, 'k8s', { kubeconfig: '/k' }, { files: { '/k': textOf(url) } })).rejects.toThrow(message);
  });

  it('refuses a host_network that is no boolean', async () => {
    await expect(search((await startApi()).url, 'k8s', { host_network: 'yes' })).rejects.toThrow('host_network must be true or false');
  });
});
