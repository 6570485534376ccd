import type { Socket } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import type { GatewaySnapshot, ProxySnapshot, TerminatedService } from '@lictor/protocol/internal';
import { MeshRuntime } from '@lictor/traffic/internal';
import type { ProxyOptions } from '../../options.ts';
import { InboundListeners } from '../../runtime/inbound-listeners.ts';
import type { ServiceContext } from '../../runtime/service-context.ts';
import type { Drainable, Gateway, GatewayPlan } from '../gateway.ts';
import { ExternalService } from './external-service.ts';
import { SniRouter, type SniTarget } from './sni-router.ts';

/** Acts as the inbound sidecar of each linked service outside the mesh. A connection's SNI name selects the service. */
export class TerminatingGateway implements Gateway {
  readonly #router: SniRouter<LinkedService>;
  readonly #create: (service: TerminatedService) => LinkedService;

  constructor(context: ServiceContext, options: ProxyOptions) {
    this.#router = new SniRouter(context, 'terminating_gateway');
    this.#create = (service) => new LinkedService(service, context, options);
  }

  update(snapshot: ProxySnapshot, { Addresses, Terminated }: GatewaySnapshot): GatewayPlan {
    const former = this.#router.targets;
    const targets = new Map<string, LinkedService>();
    for (const service of Terminated) {
      const linked = former.get(service.ServerName) ?? this.#create(service);
      linked.update(snapshot, service);
      targets.set(service.ServerName, linked);
    }
    // The connections of an unlinked service are closed now, because later changes of intentions could no longer revoke them.
    for (const [name, linked] of former) if (!targets.has(name)) linked.close();
    this.#router.targets = targets;
    return { listeners: this.#router.listenersAt(Addresses), problems: [...new Set(targets.values().flatMap(({ problems }) => problems))] };
  }

  tick(replan: () => void): void {
    const services = [...this.#router.targets.values()];
    for (const linked of services) linked.inbound.tick();
    // No snapshot announces that a missing or half-written TLS file has become usable.
    if (services.some(({ problems }) => problems.length > 0)) replan();
  }

  close(): void {
    for (const linked of this.#router.targets.values()) linked.close();
  }
}

/** The inbound half of a sidecar, with the certificate and the intentions of one service. */
class LinkedService implements SniTarget, Drainable {
  readonly inbound: InboundListeners;
  problems: string[] = [];
  readonly #mesh: MeshRuntime;
  readonly #external: ExternalService;
  #applied: unknown;
  #needsDrain = false;

  constructor({ Service: service, ServerName }: TerminatedService, gateway: ServiceContext, { revocation = 'live' }: ProxyOptions) {
    const { deps, meter, telemetry } = gateway;
    const { clock, random, logger } = deps;
    const { auditLog } = telemetry;
    const counters = gateway.counters.within(`linked ${ServerName}`);
    this.#mesh = new MeshRuntime({ clock, random, logger: logger.with({ service }), revocation, meter, auditLog, counters });
    this.#external = new ExternalService(gateway, ServerName);
    this.inbound = new InboundListeners(gateway, { service, mesh: this.#mesh, application: this.#external });
  }

  update(snapshot: ProxySnapshot, service: TerminatedService): void {
    const { Roots, Mesh } = snapshot;
    const inputs = [service, Roots, Mesh, snapshot.Inbound.Config, snapshot.Taps];
    if (this.problems.length === 0 && isDeepStrictEqual(this.#applied, inputs)) return;
    this.#applied = inputs;
    const { Service, Leaf, Inbound } = service;
    const own = { ...snapshot, Service, Leaf, Inbound, Upstreams: {} };
    this.#external.update(service);
    this.#mesh.update(own);
    this.inbound.update(own);
    this.problems = [this.#external.problem ?? [], this.#mesh.credentialProblems.map((problem) => `${Service}: ${problem}`)].flat();
  }

  accept(socket: Socket): Drainable {
    this.#needsDrain = true;
    this.inbound.accept(socket);
    return this;
  }

  /** Drains all connections of the service. The listener calls this once for each connection, so only the first call has an effect. */
  drain(): void {
    if (this.#needsDrain) this.inbound.stopAccepting();
    this.#needsDrain = false;
  }

  close(): void {
    this.#mesh.close('the gateway no longer serves this service');
    this.inbound.close();
    this.#external.close();
  }
}
