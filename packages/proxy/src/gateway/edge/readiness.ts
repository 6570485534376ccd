import type { GatewayAddress } from '@lictor/protocol/internal';
import { type HttpHandler, replyLocally, serveHttp } from '@lictor/traffic';
import { proxyState } from '../../observe/status.ts';
import type { ServiceContext } from '../../runtime/service-context.ts';
import type { ListenerPlan } from '../gateway.ts';

const IDLE_TIMEOUT_MS = 30_000;
const ANYONE = { host: '', port: 0, peer: undefined };

/** The check of an ingress gateway connects to its registered port, which is none of its listeners. As with Envoy, that port serves `/ready`. */
export function readinessListeners(addresses: readonly GatewayAddress[], context: ServiceContext): readonly ListenerPlan[] {
  const { clock } = context.deps;
  const handle: HttpHandler = (request, response) => {
    if (request.target !== '/ready') return replyLocally(request, response, { status: 404, reason: 'this port serves GET /ready' });
    const state = proxyState(context, clock.now());
    return replyLocally(request, response, { status: state === 'ready' ? 200 : 503, reason: state });
  };
  const accept: ListenerPlan['accept'] = (socket) => serveHttp(socket, ANYONE, handle, { clock, idleTimeoutMs: IDLE_TIMEOUT_MS });
  return addresses.map(({ Host, Port }) => ({ name: 'ready', host: Host, port: Port, accept }));
}
