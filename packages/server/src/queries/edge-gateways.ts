import { type EdgeEntries, ingressDnsNames, type IngressPlace } from '@lictor/mesh/internal';
import { readConfigEntry } from '../fsm/config-entries/write.ts';
import { configEntriesTable, configEntryKindPrefix } from '../state/tables/config-entries.ts';
import type { StateReader } from '../state/types.ts';

export function edgeEntriesOf(reader: StateReader): EdgeEntries {
  return {
    lookUp: (kind, name) => readConfigEntry(reader, kind, name),
    list: (kind) => [...reader.scan(configEntriesTable, configEntryKindPrefix(kind))],
  };
}

/** The DNS names that a service's leaf may have. There are none unless an operator has made it an ingress gateway with TLS. */
export function dnsNamesOf(reader: StateReader, service: string, place: IngressPlace): readonly string[] {
  const entry = readConfigEntry(reader, 'ingress-gateway', service);
  return entry === undefined ? [] : ingressDnsNames(entry, place);
}
