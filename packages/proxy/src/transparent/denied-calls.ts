import type { Socket } from 'node:net';
import type { RateLimitedLog } from '@lictor/base';
import { ACCESS_DENIED, evaluateIntention, findDeniedServices } from '@lictor/mesh/internal';
import type { DeniedSnapshot, StrictService } from '@lictor/protocol/internal';
import { type LocalReply, replyLocally } from '@lictor/traffic/internal';
import type { ServiceContext } from '../runtime/service-context.ts';
import { upstreamStatsOf } from '../runtime/upstream-contexts.ts';
import { HttpConnections } from '../upstream/http-connections.ts';

/** The answer for the moment between an intention that allows a service and the snapshot that has it as an upstream. */
const NOT_READY: LocalReply = { status: 503, reason: 'no healthy upstream: the proxy does not have the service yet', flags: 'UH' };

/** Refuses the calls to services that the intentions deny, and counts them as their destination would. Nothing leaves the proxy. */
export class DeniedCalls {
  services = findDeniedServices(undefined);
  readonly #context: ServiceContext;
  readonly #log: RateLimitedLog;
  #denied: DeniedSnapshot | undefined;

  constructor(context: ServiceContext, log: RateLimitedLog) {
    this.#context = context;
    this.#log = log;
  }

  update(denied: DeniedSnapshot | undefined): void {
    if (denied !== this.#denied) this.services = findDeniedServices(denied);
    this.#denied = denied;
  }

  serve(socket: Socket, { Name, IsHttp }: StrictService): void {
    const stats = upstreamStatsOf(this.#context, { destinationType: 'service', service: Name });
    if (!IsHttp) {
      stats.refused();
      this.#refuse(Name, 'tcp');
      return void socket.destroy();
    }
    const served = new HttpConnections(this.#context.deps.clock, stats).serve(socket, (request, response) => {
      // The application's next request needs a new connection, which an intention may allow by then.
      served.drain();
      return replyLocally(request, response, this.#refuse(Name, 'http'));
    });
  }

  #refuse(destination: string, protocol: 'tcp' | 'http'): LocalReply {
    const { service, snapshot, meter } = this.#context;
    const decision = evaluateIntention({
      source: { name: service },
      destination,
      intentions: this.#denied?.Intentions ?? [],
      defaultVerdict: snapshot?.Inbound.DefaultAllow === true ? 'allow' : 'deny',
      defaultOrigin: 'acl',
    });
    if (decision.verdict === 'allow' || decision.layer === 'L7') return NOT_READY;
    meter.count(decision, protocol);
    this.#log.error('the intentions deny a call', { source: service, destination, reason: decision.reason });
    return { status: 403, reason: ACCESS_DENIED + decision.reason };
  }
}
