import type { schema } from '@lictor/protocol/internal';
import { validateMeta } from '../../field-rules.ts';
import { commonFields, kept, list, object, pointer } from '../../fields.ts';
import { quote, rejectedAt, validateEach } from '../../problems.ts';
import { defineKind } from '../kind.ts';
import { normaliseParents, resourceReference, status, validateParents } from './resource-reference.ts';
import { backendFields, validateBackend } from './route-backend.ts';
import { gatewayServiceTls } from './tls-parameters.ts';
import { gatewayLimits, validateGatewayLimits } from './upstream-config.ts';

export const tcpRouteSchema = object({
  ...commonFields,
  Parents: kept(list(resourceReference)),
  // `TLS` and `Limits` exist since Consul 2.x.
  Services: kept(list(object({ ...backendFields, TLS: pointer(gatewayServiceTls), Limits: pointer(gatewayLimits) }))),
  Status: status,
});
export type TcpRoute = schema.Infer<typeof tcpRouteSchema>;

export const tcpRoute = defineKind({
  kind: 'tcp-route',
  schema: tcpRouteSchema,
  normalise: (entry) => {
    entry.Status = { Conditions: [] };
    normaliseParents(entry.Parents);
  },
  validate: (entry) => {
    if (entry.Services.length > 1) throw rejectedAt(['Services'], 'tcp-route currently only supports one service');
    validateEach('Services', entry.Services, (service) =>
      validateGatewayLimits(service.Limits, `Services[${quote(service.Name)}].Limits: `),
    );
    validateEach('Services', entry.Services, (service) => validateBackend(service, `Services[${quote(service.Name)}]`));
    validateParents(entry.Parents);
    validateMeta(entry.Meta);
  },
});
