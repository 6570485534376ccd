import type { Steps } from '@lictor/base';
import { allowsPermissive } from '@lictor/mesh/internal';
import type { InvalidRow } from '@lictor/protocol/internal';
import { checksTable, type ServiceRow, servicesTable } from '../state/tables/catalog.ts';
import type { StateReader } from '../state/types.ts';
import { allServices, chainProblemOf } from './config-changes.ts';
import { EntryRules } from './entry-rules.ts';

/** Visits what an earlier version has stored and this one would refuse or ignore. */
export function* visitInvalidRows(reader: StateReader, datacenter: string, visit: (row: InvalidRow) => void): Steps {
  const rules = new EntryRules(reader, datacenter);
  for (const subject of new Set(allServices(reader))) {
    const problem = chainProblemOf(subject, rules.lookUp, datacenter) ?? rules.problemsOf(subject)[0];
    if (problem !== undefined) visit({ kind: 'entries', subject, problem });
    const target = rules.findUnexportedRedirect(subject);
    if (target !== undefined)
      visit({ kind: 'entries', subject, problem: `it redirects peers to ${target}, which is not exported to them` });
    yield;
  }
  for (const row of reader.scan(servicesTable)) {
    if (row.ID === '') visit({ kind: 'node', subject: row.Node, problem: `an instance of ${row.Service} has no ID` });
    if (isPermissiveInVain(row, rules))
      visit({ kind: 'permissive', subject: `${row.Node}/${row.ID}`, problem: 'the mesh entry does not allow its permissive mutual TLS' });
    yield;
  }
  for (const { Node, CheckID } of reader.scan(checksTable)) {
    if (CheckID === '') visit({ kind: 'node', subject: Node, problem: 'a check has no ID' });
    yield;
  }
}

function isPermissiveInVain({ Proxy }: ServiceRow, { lookUp }: EntryRules): boolean {
  if (Proxy.MutualTLSMode !== 'permissive') return false;
  const entries = [lookUp('service-defaults', Proxy.DestinationServiceName), lookUp('proxy-defaults', 'global')];
  return !allowsPermissive(lookUp('mesh', 'mesh'), entries.map((entry) => entry?.MutualTLSMode).find(Boolean));
}
