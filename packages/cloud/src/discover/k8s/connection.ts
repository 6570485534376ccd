import { delimiter, join } from 'node:path';
import { messageOf } from '@lictor/base';
import { outputOf } from '@lictor/base/system';
import { Trust } from '@lictor/pki/internal';
import { schema, Secret } from '@lictor/protocol/internal';
import { type CloudRequest, parseEndpoint } from '../../http.ts';
import { fields, parseJson } from '../json.ts';
import type { Search } from '../search.ts';
import { type Cluster, type Context, inClusterContext, type Plugin, readCurrentContext, type User } from './kubeconfig.ts';

const { string } = schema;
const pluginAnswer = fields({ status: fields({ token: string(), clientCertificateData: string(), clientKeyData: string() }) });
type Credentials = schema.Infer<typeof pluginAnswer>['status'];

/** Returns a request for the API server's own URL, with all that is needed to trust the server and to be known to it. */
export async function connectionOf(search: Search): Promise<CloudRequest> {
  const { cluster, user } = await findContext(search);
  if (cluster['proxy-url'] !== '') throw new Error('proxy-url in a kubeconfig is not supported: set HTTPS_PROXY');
  if (user['auth-provider'] !== undefined) throw new Error('auth-provider in a kubeconfig is not supported: use a plugin with exec');
  const url = parseEndpoint(cluster.server, 'server in the kubeconfig');
  const caPem = await dataOrFile(cluster['certificate-authority-data'], cluster['certificate-authority'], search);
  const credentials = await (user.exec === undefined ? storedCredentials(user, search) : askPlugin(user.exec, cluster, caPem, search));
  const basic = user.username && `Basic ${Buffer.from(`${user.username}:${user.password}`).toString('base64')}`;
  const authorization = credentials.token ? `Bearer ${credentials.token}` : basic;
  return {
    url,
    // As in kubectl, credentials are never sent without TLS.
    headers: { ...(authorization && url.protocol === 'https:' && { authorization }), ...(user.as && { 'impersonate-user': user.as }) },
    trust: new Trust({
      caPems: caPem === '' ? undefined : [caPem],
      isVerified: !cluster['insecure-skip-tls-verify'],
      allowsCommonName: false,
      certPem: credentials.clientCertificateData,
      keyPem: new Secret(credentials.clientKeyData),
    }),
    serverName: cluster['tls-server-name'],
    signal: search.signal,
  };
}

/** As in go-discover, the pod's own account applies when no kubeconfig can be read. */
async function findContext(search: Search): Promise<Context> {
  const { args, env } = search;
  const listed = (env['KUBECONFIG'] ?? '').split(delimiter).filter((path) => path !== '');
  const defaults = listed.length > 0 ? listed : [join(env['HOME'] ?? env['USERPROFILE'] ?? '/', '.kube', 'config')];
  try {
    return await readCurrentContext(args['kubeconfig'] ? [args['kubeconfig']] : defaults, search);
  } catch (error) {
    const inCluster = inClusterContext(search);
    if (inCluster !== undefined) return inCluster;
    throw new Error(`this is not a pod, and the kubeconfig cannot be used: ${messageOf(error)}`, { cause: error });
  }
}

async function storedCredentials(user: User, search: Search): Promise<Credentials> {
  return {
    token: user.tokenFile === '' ? user.token : (await search.readText(user.tokenFile)).trim(),
    clientCertificateData: await dataOrFile(user['client-certificate-data'], user['client-certificate'], search),
    clientKeyData: await dataOrFile(user['client-key-data'], user['client-key'], search),
  };
}

/** Runs a credential plugin, which the kubeconfigs of EKS, GKE and AKS name. */
async function askPlugin(plugin: Plugin, { server }: Cluster, caPem: string, { env, signal }: Search): Promise<Credentials> {
  const cluster = { server, 'certificate-authority-data': Buffer.from(caPem).toString('base64') };
  const spec = { interactive: false, ...(plugin.provideClusterInfo && { cluster }) };
  const variables = {
    ...env,
    ...Object.fromEntries(plugin.env.map(({ name, value }) => [name, value])),
    KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion: plugin.apiVersion, kind: 'ExecCredential', spec }),
  };
  const output = await outputOf(plugin.command, plugin.args, { env: variables, signal });
  return parseJson(pluginAnswer, output, `the output of ${plugin.command}`).status;
}

async function dataOrFile(base64: string, path: string, { readText }: Search): Promise<string> {
  return base64 !== '' || path === '' ? Buffer.from(base64, 'base64').toString() : readText(path);
}
