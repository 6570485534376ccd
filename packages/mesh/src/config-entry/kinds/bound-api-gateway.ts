import { LictorError } from '@lictor/protocol/internal';
import { commonFields, kept, list, object, record, string } from '../../fields.ts';
import { defineKind } from '../kind.ts';
import { resourceReference } from './resource-reference.ts';

const references = kept(list(resourceReference));
const entrySchema = object({
  ...commonFields,
  Listeners: kept(list(object({ Name: kept(string()), Routes: references, Certificates: references }))),
  Services: kept(record(references)),
});

export const boundApiGateway = defineKind({
  kind: 'bound-api-gateway',
  schema: entrySchema,
  // The leader generates these entries from gateways and routes. Clients can only read them.
  validate: () => {
    throw new LictorError('permission-denied', 'Permission denied: only writeable by controller');
  },
});
