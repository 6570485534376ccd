import { createSniService, type GrpcCall, type SniService } from '@lictor/api/internal';
import type { RuntimeConfig } from '@lictor/config';
import { silentMetrics } from '@lictor/protocol';
import { PEERING_GRPC, type PeeringPort } from '@lictor/server/internal';
import type { RoleDeps } from './role.ts';

/** Leads the streams of peers from `ports.grpc_tls` to the server. */
export function createPeeringService(
  port: PeeringPort,
  config: RuntimeConfig,
  { clock, logger }: Pick<RoleDeps, 'clock' | 'logger'>,
): SniService {
  const { service, method, maxMessageBytes } = PEERING_GRPC;
  const serve = (call: GrpcCall): Promise<void> => {
    // The server ends the stream unless its first message has a secret.
    call.markAuthorized();
    return new Promise((close) => port.accept({ incoming: messagesOf(call), send: (message) => call.send(message), close }));
  };
  return createSniService(
    {
      secureContextFor: (name) => port.secureContextFor(name),
      services: { [service]: { [method]: serve } },
      settings: config.grpc,
      maxMessageBytes,
    },
    // The gauge of gRPC streams belongs to the agent's other services.
    { clock, logger: logger.named('grpc'), metrics: silentMetrics },
  );
}

async function* messagesOf(call: GrpcCall): AsyncGenerator<Uint8Array> {
  for (let message = await call.read(); message !== undefined; message = await call.read()) yield message;
}
