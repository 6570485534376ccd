import { lazyPromise } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import type { GrpcSettings } from '@lictor/config/internal';
import { NO_TOKEN } from '@lictor/protocol/internal';
import type { GrpcServices } from './call.ts';
import type { GrpcServerDeps } from './server.ts';
import type { SniService } from './tls-port.ts';

export interface SniServiceOptions extends Pick<SniService, 'secureContextFor'> {
  readonly services: GrpcServices;
  readonly settings: GrpcSettings;
  readonly maxMessageBytes: number;
}

const IDLE_TIMEOUT_MS = 10_000;

/**
 * Serves gRPC methods under a TLS server name of their own. Callers need no certificate, so a connection may have only one stream, and is
 * closed soon when it has none.
 */
export function createSniService(options: SniServiceOptions, deps: Pick<GrpcServerDeps, 'clock' | 'logger' | 'metrics'>): SniService {
  const limits = {
    'grpc.max_receive_message_length': options.maxMessageBytes,
    'grpc.max_concurrent_streams': 1,
    'grpc.max_connection_idle_ms': IDLE_TIMEOUT_MS,
  };
  const serverDeps = { ...deps, limits, slices: new SliceQueue(deps.clock), defaultToken: () => NO_TOKEN };
  const load = lazyPromise(async () => new (await import('./server.ts')).GrpcServer(options.services, options.settings, serverDeps));
  return {
    secureContextFor: options.secureContextFor,
    accept: (socket) => {
      load()
        .then((server) => socket.destroyed || server.accept(socket))
        .catch(() => socket.destroy());
    },
  };
}
