import type { schema } from '@lictor/protocol/internal';
import { validateMeta } from '../../field-rules.ts';
import { commonFields, kept, list, object, string } from '../../fields.ts';
import { type FieldPath, invalidField, rejectedAt } from '../../problems.ts';
import { defineKind } from '../kind.ts';

const entrySchema = object({
  ...commonFields,
  Services: list(
    object({
      Name: kept(string()),
      Namespace: string(),
      Consumers: list(object({ Partition: string(), Peer: string(), SamenessGroup: string() })),
    }),
  ),
});
export type ExportedServices = schema.Infer<typeof entrySchema>;
type Consumer = ExportedServices['Services'][number]['Consumers'][number];

export const exportedServices = defineKind({
  kind: 'exported-services',
  schema: entrySchema,
  validate: (entry) => {
    if (entry.Name !== 'default') throw rejectedAt(['Name'], 'exported-services Name must be "default"');
    validateMeta(entry.Meta);
    forEachConsumer(entry, (consumer, path) => {
      if (consumer.Partition !== '' && consumer.Partition !== 'default')
        throw invalidField(path, 'partitions are an enterprise-only feature', ': ');
      if (consumer.SamenessGroup !== '') throw invalidField(path, 'sameness-groups are an enterprise-only feature', ': ');
    });
    entry.Services.forEach((service, index) => {
      if (service.Name === '') throw invalidField(['Services', index], 'service name cannot be empty', ': ');
      if (service.Consumers.length === 0) throw invalidField(['Services', index], 'must have at least one consumer', ': ');
    });
    forEachConsumer(entry, (consumer, path) => {
      if (consumer.Peer !== '' && consumer.Partition !== '')
        throw invalidField(path, 'must define at most one of Peer, Partition, or SamenessGroup', ': ');
      if (consumer.Peer === '*') throw invalidField(path, 'exporting to all peers (wildcard) is not supported', ': ');
    });
  },
});

function forEachConsumer(entry: ExportedServices, check: (consumer: Consumer, path: FieldPath) => void): void {
  entry.Services.forEach((service, index) => {
    service.Consumers.forEach((consumer, position) => check(consumer, ['Services', index, 'Consumers', position]));
  });
}
