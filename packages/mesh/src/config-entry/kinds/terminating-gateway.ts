import { foldName } from '@lictor/protocol/internal';
import { validateMeta } from '../../field-rules.ts';
import { boolean, commonFields, kept, list, object, string } from '../../fields.ts';
import { quote, rejectedAt } from '../../problems.ts';
import { defineKind } from '../kind.ts';

const entrySchema = object({
  ...commonFields,
  Services: kept(
    list(
      object({ Name: string(), CAFile: string(), CertFile: string(), KeyFile: string(), SNI: string(), DisableAutoHostRewrite: boolean() }),
    ),
  ),
});

export const terminatingGateway = defineKind({
  kind: 'terminating-gateway',
  schema: entrySchema,
  validate: (entry) => {
    validateMeta(entry.Meta);
    const seen = new Set<string>();
    for (const service of entry.Services) {
      if (service.Name === '') throw rejectedAt(['Services'], 'Service name cannot be blank.');
      const name = foldName(service.Name);
      if (seen.has(name)) throw rejectedAt(['Services'], `Service ${quote(service.Name)} was specified more than once within a namespace`);
      seen.add(name);
      const hasClientCert = service.CertFile !== '' || service.KeyFile !== '';
      if (hasClientCert && [service.CAFile, service.CertFile, service.KeyFile].includes('')) {
        throw rejectedAt(
          ['Services'],
          `Service ${quote(service.Name)} must have a CertFile, CAFile, and KeyFile specified for TLS origination`,
        );
      }
    }
  },
});
