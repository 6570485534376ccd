import type { Writable } from 'node:stream';
import { promisify } from 'node:util';
import * as grpc from '@grpc/grpc-js';
import { joinHostPort, messageOf } from '@lictor/base';
import { ACCESS_LOG_SERVICE, ADS_SERVICE, type SocketTarget } from '@lictor/xds/internal';
import { toBuffer } from './server-client.ts';
import type { ServerLink } from './server-link.ts';
import type { DataplaneSettings } from './settings.ts';

type EnvoyStream = grpc.ServerDuplexStream<Uint8Array, Uint8Array>;

export interface XdsRelay {
  readonly address: SocketTarget;
  isEnvoyConnected(): boolean;
  stop(): void;
}

/**
 * Relays Envoy's streams to the current server, and adds the ACL token. When that server is lost the streams end, and Envoy's new streams
 * go to the next server.
 */
export async function startXdsRelay(settings: DataplaneSettings, link: ServerLink): Promise<XdsRelay> {
  const { xdsBindAddr: host, xdsBindPort: wantedPort } = settings;
  const server = new grpc.Server();
  let streamCount = 0;
  const pass = (envoy: EnvoyStream): void => {
    relay(envoy, link).catch((error: unknown) => envoy.emit('error', { code: grpc.status.UNAVAILABLE, details: messageOf(error) }));
  };
  const serve = (envoy: EnvoyStream): void => {
    streamCount += 1;
    envoy.once('close', () => (streamCount -= 1));
    pass(envoy);
  };
  for (const method of ['DeltaAggregatedResources', 'StreamAggregatedResources'])
    server.register(`/${ADS_SERVICE}/${method}`, serve, toBuffer, toBuffer, 'bidi');
  server.register(`/${ACCESS_LOG_SERVICE}/StreamAccessLogs`, pass, toBuffer, toBuffer, 'bidi');
  const path = /^unix:\/\/(.+)/.exec(host)?.[1];
  const port = await promisify(server.bindAsync.bind(server))(
    path === undefined ? joinHostPort(host, wantedPort) : host,
    grpc.ServerCredentials.createInsecure(),
  );
  return {
    address: path === undefined ? { host, port } : { path },
    isEnvoyConnected: () => streamCount > 0,
    stop: () => server.forceShutdown(),
  };
}

async function relay(envoy: EnvoyStream, link: ServerLink): Promise<void> {
  const ended = new AbortController();
  envoy.once('cancelled', () => ended.abort());
  // The stream waits here for the next server instead of failing, because Envoy backs off for up to 30 s after failures.
  const server = (await link.next(ended.signal))?.open(envoy.getPath());
  if (server === undefined) return;
  envoy.once('cancelled', () => server.cancel());
  server.once('error', ({ code, details }: grpc.ServiceError) => envoy.emit('error', { code, details }));
  envoy.pipe<Writable>(server);
  server.pipe<Writable>(envoy);
}
