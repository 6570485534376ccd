import { foldName } from '@lictor/protocol/internal';
import { serviceIntentionsSchema } from '../../intention/entry-schema.ts';
import { normaliseSources, validateIntentionsEntry } from '../../intention/validate-entry.ts';
import { defineKind } from '../kind.ts';

export const serviceIntentions = defineKind({
  kind: 'service-intentions',
  schema: serviceIntentionsSchema,
  normalise: (entry) => normaliseSources(entry, 'config-entry'),
  validate: (entry) => validateIntentionsEntry(entry, 'config-entry', foldName),
});
