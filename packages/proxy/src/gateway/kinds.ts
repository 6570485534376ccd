import { EdgeGateway } from './edge/edge-gateway.ts';
import type { CreateGateway } from './gateway.ts';
import { MeshGateway } from './sni/mesh-gateway.ts';
import { TerminatingGateway } from './sni/terminating-gateway.ts';

/** The gateways that the built-in proxy runs, by the kind of their registration. */
export const GATEWAY_KINDS: Readonly<Record<string, CreateGateway>> = {
  'ingress-gateway': (context) => new EdgeGateway(context),
  'api-gateway': (context) => new EdgeGateway(context),
  'mesh-gateway': (context) => new MeshGateway(context),
  'terminating-gateway': (context, options) => new TerminatingGateway(context, options),
};
