import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { delimiter, join } from 'node:path';
import { KubeConfig } from '@kubernetes/client-node';
import { WebSocketHandler } from '@kubernetes/client-node/dist/web-socket-handler.js';
import { isObject } from '@lictor/base';
import { decode, Secret } from '@lictor/protocol/internal';
import { KubeClient, type KubeClientDeps } from '../api/client.ts';
import type { KubeApi } from '../api/kube-api.ts';
import { CONFIG_MAPS, keyOf, PODS } from '../api/resources.ts';
import { mustGetSecret, mustGetText } from '../certificates/secrets.ts';
import { bootstrapSecretOf, SERVER_PORTS } from '../common/names.ts';
import { type Settings, settingsSchema } from '../common/settings.ts';
import { isPodReady } from '../pods/objects.ts';

const DATA_CHANNEL = 0;

export interface RemoteOptions {
  /** Empty means the files of `KUBECONFIG`, or else `~/.kube/config`. */
  readonly kubeconfig: string;
  /** Empty means the current one. */
  readonly context: string;
  /** Empty means any, if the cluster has only one release. */
  readonly releaseNamespace: string;
  /** The local port for the servers' API, or 0 for any. */
  readonly port: number;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Is told why a connection could not be forwarded. */
  readonly onError: (message: string) => void;
}

/** A release of the chart, as somebody with a kubeconfig reaches it. */
export interface RemoteRelease extends Disposable {
  readonly kube: KubeApi;
  /** The namespace of the kubeconfig's context. */
  readonly namespace: string;
  /** The address on this machine that leads to the HTTP API of a server. */
  readonly url: string;
  /** The command that prints the management token. It is empty without ACLs. */
  readonly tokenCommand: string;
  /** Returns the management token, which is empty without ACLs. */
  readToken(): Promise<Secret>;
}

/** Finds the release, and forwards a local port to its servers through the API server. */
export async function openRemoteRelease(options: RemoteOptions, deps: KubeClientDeps): Promise<RemoteRelease> {
  const config = loadConfig(options);
  const kube = new KubeClient(config, deps);
  using opening = new DisposableStack();
  opening.defer(() => kube.close());
  const settings = await findSettings(kube, options.releaseNamespace);
  const { namespace } = settings.release;
  await findServer(kube, settings);

  const sockets = new Set<Socket>();
  const forward = async (socket: Socket): Promise<void> => forwardToServer(socket, namespace, await findServer(kube, settings), config);
  const listener = createServer((socket) => {
    sockets.add(socket.on('error', () => undefined).once('close', () => sockets.delete(socket)));
    forward(socket).catch((error: unknown) => {
      // The official client rejects with the event of its WebSocket, which is no Error.
      if (!socket.destroyed)
        options.onError(`cannot forward a port of a pod in ${namespace}: ${String(isObject(error) ? error['message'] : error)}`);
      socket.destroy();
    });
  });
  await once(listener.listen(options.port, '127.0.0.1'), 'listening');
  opening.defer(() => void listener.close());
  opening.defer(() => sockets.forEach((socket) => socket.destroy()));

  const hasAcls = settings.global.acls.manageSystemACLs;
  const { name, key } = bootstrapSecretOf(settings);
  const opened = opening.move();
  return {
    kube,
    namespace: config.getContextObject(config.currentContext)?.namespace ?? 'default',
    url: `http://127.0.0.1:${(listener.address() as AddressInfo).port}`,
    tokenCommand: hasAcls ? `kubectl -n ${namespace} get secret ${name} -o go-template='{{index .data "${key}" | base64decode}}'` : '',
    readToken: async () => new Secret(hasAcls ? mustGetText(await mustGetSecret(kube, { namespace, name }), key).trim() : ''),
    [Symbol.dispose]: () => opened.dispose(),
  };
}

/** The official client's own `PortForward` would add 1.4 MiB of generated calls to the bundle. */
async function forwardToServer(socket: Socket, namespace: string, pod: string, config: KubeConfig): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/pods/${pod}/portforward?ports=${SERVER_PORTS.http}`;
  // The channel for data begins with the number of its port.
  let skippedBytes = 2;
  const stream = await new WebSocketHandler(config).connect(path, null, (channel, bytes) => {
    if (channel !== DATA_CHANNEL) return true;
    socket.write(bytes.subarray(skippedBytes));
    skippedBytes = 0;
    return true;
  });
  if (socket.destroyed) return stream.terminate();
  WebSocketHandler.handleStandardInput(stream, socket, DATA_CHANNEL);
  stream.once('close', () => socket.end());
  socket.once('close', () => stream.terminate());
}

/** Of several files the first wins, as in kubectl. */
function loadConfig({ kubeconfig, context, env }: RemoteOptions): KubeConfig {
  const named = kubeconfig || env['KUBECONFIG'] || join(env['HOME'] ?? '', '.kube', 'config');
  const files = named
    .split(delimiter)
    .filter((path) => existsSync(path))
    .map((path) => {
      const file = new KubeConfig();
      file.loadFromFile(path);
      return file;
    });
  if (files.length === 0) throw new Error(`there is no kubeconfig at ${named}: name one with -kubeconfig`);
  const config = new KubeConfig();
  config.loadFromOptions({
    clusters: files.flatMap(({ clusters }) => clusters),
    users: files.flatMap(({ users }) => users),
    contexts: files.flatMap(({ contexts }) => contexts),
    currentContext: context || files.map(({ currentContext }) => currentContext).find(Boolean),
  });
  if (context !== '' && config.getContextObject(context) === null) throw new Error(`${named} has no context ${context}`);
  return config;
}

async function findSettings(kube: KubeApi, namespace: string): Promise<Settings> {
  const { items } = await kube.list(CONFIG_MAPS, { ...(namespace && { namespace }), labelSelector: 'app=lictor,component=controller' });
  if (items[0] === undefined)
    throw new Error(`Lictor's chart is not installed in ${namespace ? `the namespace ${namespace}` : 'this cluster'}`);
  if (items.length > 1)
    throw new Error(`choose a release with -release-namespace: ${items.map(({ metadata }) => keyOf(metadata)).join(', ')}`);
  return decode(settingsSchema, JSON.parse(items[0].data?.['settings.json'] ?? '{}'));
}

/** Without a quorum no server is ready, and one that runs can still say why. */
async function findServer(kube: KubeApi, { release: { namespace, helmName } }: Settings): Promise<string> {
  const labelSelector = `app=lictor,release=${helmName},component=server`;
  const { items } = await kube.list(PODS, { namespace, labelSelector, fieldSelector: 'status.phase=Running' });
  const server = items.find(isPodReady) ?? items[0];
  if (server === undefined) throw new Error(`no server runs: see kubectl -n ${namespace} describe pods -l ${labelSelector}`);
  return server.metadata.name;
}
