import { dirname, resolve } from 'node:path';
import { joinHostPort } from '@lictor/base';
import { decode, schema } from '@lictor/protocol/internal';
import { fields } from '../json.ts';
import type { Search } from '../search.ts';

const { boolean, list, optional, record, string, unknown } = schema;
const cluster = fields({
  server: string(),
  'certificate-authority': string(),
  'certificate-authority-data': string(),
  'insecure-skip-tls-verify': boolean(),
  'tls-server-name': string(),
  'proxy-url': string(),
});
const plugin = fields({
  apiVersion: string(),
  command: string(),
  args: list(string()),
  env: list(fields({ name: string(), value: string() })),
  provideClusterInfo: boolean(),
});
const user = fields({
  token: string(),
  tokenFile: string(),
  'client-certificate': string(),
  'client-certificate-data': string(),
  'client-key': string(),
  'client-key-data': string(),
  username: string(),
  password: string(),
  as: string(),
  exec: optional(plugin),
  'auth-provider': optional(record(unknown())),
});
const kubeconfig = fields({
  'current-context': string(),
  contexts: list(fields({ name: string(), context: fields({ cluster: string(), user: string() }) })),
  clusters: list(fields({ name: string(), cluster })),
  users: list(fields({ name: string(), user })),
});

export type Cluster = schema.Infer<typeof cluster>;
export type User = schema.Infer<typeof user>;
export type Plugin = schema.Infer<typeof plugin>;
type Kubeconfig = schema.Infer<typeof kubeconfig>;

/** The cluster and the user of a context. All their paths are absolute. */
export interface Context {
  readonly cluster: Cluster;
  readonly user: User;
}

/**
 * Reads the current context. As in kubectl, the first file that has a value decides, and of several files some may be missing.
 * @throws Error that names the file
 */
export async function readCurrentContext(paths: readonly string[], { readText }: Search): Promise<Context> {
  const files: Kubeconfig[] = [];
  for (const path of paths) {
    const text = await (paths.length === 1 ? readText(path) : readText(path).catch(() => ''));
    files.push(withAbsolutePaths(await parseKubeconfig(text, path), dirname(path)));
  }
  const find = <Entry extends { name: string }>(kind: string, name: string, entriesOf: (file: Kubeconfig) => Entry[]): Entry => {
    const found = files.flatMap(entriesOf).find((entry) => entry.name === name);
    if (found === undefined) throw new Error(`${paths.join(', ')} has no ${kind} ${JSON.stringify(name)}`);
    return found;
  };
  const current = files.map((file) => file['current-context']).find((name) => name !== '') ?? '';
  const { context } = find('context', current, (file) => file.contexts);
  return {
    cluster: find('cluster', context.cluster, (file) => file.clusters).cluster,
    user: context.user === '' ? user.zero() : find('user', context.user, (file) => file.users).user,
  };
}

/** The context of a pod, in which Kubernetes provides a service account. It is undefined outside of a pod. */
export function inClusterContext({ env }: Search): Context | undefined {
  const [host, port] = [env['KUBERNETES_SERVICE_HOST'], env['KUBERNETES_SERVICE_PORT']];
  if (!host || !port) return undefined;
  const account = '/var/run/secrets/kubernetes.io/serviceaccount';
  return {
    cluster: { ...cluster.zero(), server: joinHostPort(host, Number(port)), 'certificate-authority': `${account}/ca.crt` },
    user: { ...user.zero(), tokenFile: `${account}/token` },
  };
}

/** The parser's own errors are left out, because they quote the file with its credentials. */
async function parseKubeconfig(text: string, path: string): Promise<Kubeconfig> {
  const { parseDocument } = await import('yaml');
  const document = parseDocument(text, { merge: true, logLevel: 'silent', uniqueKeys: false });
  const [fault] = document.errors;
  if (fault !== undefined) throw new Error(`${path}:${fault.linePos?.[0].line ?? 1} is not YAML: ${fault.code}`);
  try {
    return decode(kubeconfig, document.toJS(), { weak: true });
  } catch {
    throw new Error(`${path} is not a kubeconfig`);
  }
}

function withAbsolutePaths(file: Kubeconfig, folder: string): Kubeconfig {
  const absolute = (path: string): string => path && resolve(folder, path);
  for (const entry of file.clusters) entry.cluster['certificate-authority'] = absolute(entry.cluster['certificate-authority']);
  for (const { user: entry } of file.users) {
    for (const key of ['tokenFile', 'client-certificate', 'client-key'] as const) entry[key] = absolute(entry[key]);
    // A command without a folder is looked for on the PATH.
    if (entry.exec?.command.includes('/')) entry.exec.command = absolute(entry.exec.command);
  }
  return file;
}
