import { type EventEmitter, once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import type { Duplex } from 'node:stream';
import { type Logger, silentLogger } from '@lictor/base';
import { createClient } from '@lictor/sdk';
import { join, type Mesh } from '@lictor/sdk/connect';
import { onTestFinished } from 'vitest';
import { READ_NODES, startAclCluster } from '../../acl/testing/harness.ts';
import type { ClusterOptions, LocalCluster } from '../../start-cluster.ts';

export const API = 'http://api.service.consul';

/** Starts a cluster with default deny, in which the program `web` may call the program `api`. Each has only its service's identity. */
export async function startPrograms(protocol = 'tcp', options: ClusterOptions = {}) {
  const started = await startAclCluster({ clients: 0, ...options });
  const warnings: string[] = [];
  const note = (message: string): void => void warnings.push(message);
  const logger: Logger = { ...silentLogger, warn: note, error: note, named: () => logger };
  const configure = (Kind: string, fields: object, Name = 'api') => started.manage('PUT config', { Kind, Name, ...fields });
  /** Replaces the intention from `web` to `api`. */
  const intend = (source: object) => configure('service-intentions', { Sources: [{ Name: 'web', ...source }] });
  const enter = async (ServiceName: string) => {
    const token = await started.createToken(READ_NODES, { ServiceIdentities: [{ ServiceName }] });
    const client = createClient({ address: started.agent.httpAddress, token: token.secret, clock: started.cluster.clock });
    const mesh = await join(ServiceName, { client, logger });
    onTestFinished(() => mesh.close({ drainMs: 0 }).then(() => client.close()));
    return Object.assign(mesh, { token });
  };
  await configure('proxy-defaults', { Config: { protocol } }, 'global');
  await intend({ Action: 'allow' });
  const [web, api] = [await enter('web'), await enter('api')];
  const serve = async (server: Server, name = 'api'): Promise<number> => {
    const port = await listen(server);
    await web.waitFor(name);
    return port;
  };
  return { ...started, web, api, warnings, configure, intend, enter, serve };
}

export async function listen(server: Server): Promise<number> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** An intention that allows only these paths. */
export function onlyPaths(...prefixes: string[]): object {
  return { Permissions: prefixes.map((PathPrefix) => ({ Action: 'allow', HTTP: { PathPrefix } })) };
}

/** The status and the body of a request to `api`. */
export async function get(mesh: Pick<Mesh, 'fetch'>, path = '/', init?: RequestInit): Promise<string> {
  const response = await mesh.fetch(API + path, init);
  return `${response.status} ${await response.text()}`;
}

export function echoes(socket: Duplex): Promise<boolean> {
  if (socket.destroyed) return Promise.resolve(false);
  socket.write('ping');
  return Promise.race([new Promise<boolean>((resolve) => socket.once('data', () => resolve(true))), closed(socket).then(() => false)]);
}

export function closed(emitter: EventEmitter): Promise<unknown> {
  return new Promise((resolve) => emitter.on('error', () => undefined).once('close', resolve));
}

/** For `expect.poll`: gives reports time to travel, and returns the observed edges. */
export function trafficOf(cluster: LocalCluster, window = '1h') {
  return async () => {
    await cluster.clock.advance(500);
    return (await cluster.agent.client.connect.traffic({ window })).value.Edges;
  };
}
