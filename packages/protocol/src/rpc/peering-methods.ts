import { peeringEstablishRequest, peeringTokenRequest } from '../api/index.ts';
import { guard, object, string } from '../schema/index.ts';
import { accessTo, checked, required } from './acl-rule.ts';
import { type MethodTable, nothing, READ, WRITE } from './method-rules.ts';
import type { PeeringContract } from './peering-contract.ts';

const byName = guard(object({ name: string() }));
const peeringRead = required(() => accessTo('peering', 'read'));
const peeringWrite = required(() => accessTo('peering', 'write'));
const meshRead = required(() => accessTo('mesh', 'read'));

export const PEERING_METHODS: Pick<MethodTable, keyof PeeringContract> = {
  'Peering.GenerateToken': { ...WRITE, isRequest: guard(peeringTokenRequest), acl: peeringWrite },
  'Peering.Establish': { ...WRITE, isRequest: guard(peeringEstablishRequest), acl: peeringWrite },
  'Peering.Delete': { ...WRITE, isRequest: byName, acl: peeringWrite },
  'Peering.Read': { ...READ, isRequest: byName, acl: peeringRead },
  'Peering.List': { ...READ, isRequest: nothing, acl: peeringRead },
  'Peering.Activity': { ...READ, isRequest: nothing, acl: peeringRead },
  'Peering.ExportedServices': { ...READ, isRequest: nothing, acl: meshRead },
  'Peering.ImportedService': {
    ...READ,
    isRequest: guard(object({ peer: string(), service: string() })),
    acl: checked('service:write for any service, or service:read for all'),
  },
  'Peering.TrustBundles': {
    ...READ,
    isRequest: guard(object({ service: string() })),
    acl: required(({ service }) => accessTo('service', 'write', service)),
  },
  'Peering.Routes': { ...READ, isRequest: nothing, acl: meshRead },
};
