import { type AclResource, requireAccess, requireAccessBelow, type Verdict } from '@lictor/mesh/internal';
import type { ScheduleStatus } from '@lictor/protocol/internal';
import { readScheduleStatus } from '../../fsm/commands/system.ts';
import { findDeniedUpstreams, findInvalidRows, findStoppedProxies, findUnusedEntries } from '../../queries/doctor.ts';
import { checksTable, servicesTable } from '../../state/tables/catalog.ts';
import { configEntriesTable } from '../../state/tables/config-entries.ts';
import type { SlicedReads } from '../sliced-reads.ts';
import type { AsyncReadEndpoints, ReadContext, ReadEndpoints } from '../types.ts';
import { candidates } from './intention.ts';

/** The part of the schedule of snapshots that the endpoint uses. */
export interface ScheduleOperations {
  status(): ScheduleStatus;
}

export function createDoctorReads(sliced: SlicedReads, defaultVerdict: Verdict): ReadEndpoints {
  return {
    'Doctor.StoppedProxies': sliced.endpoint([servicesTable, checksTable], (reader, _request, context) => {
      requireAllNames(context, 'node', 'service');
      return findStoppedProxies(reader);
    }),
    'Doctor.DeniedUpstreams': sliced.endpoint([servicesTable, configEntriesTable], (reader, _request, context) => {
      requireAllNames(context, 'service', 'intention');
      const { datacenter } = context;
      return findDeniedUpstreams(reader, { datacenter, defaultVerdict, intentionsTo: (name) => candidates(reader, 'destination', name) });
    }),
    'Doctor.InvalidRows': sliced.endpoint([servicesTable, checksTable, configEntriesTable], (reader, _request, context) => {
      requireAllNames(context, 'node', 'service', 'intention');
      requireAccess(context.authorizer, 'mesh', '', 'read');
      return findInvalidRows(reader, context.datacenter);
    }),
    'Doctor.UnusedEntries': sliced.endpoint([servicesTable, configEntriesTable], (reader, _request, context) => {
      requireAllNames(context, 'service', 'intention');
      requireAccess(context.authorizer, 'mesh', '', 'read');
      return findUnusedEntries(reader);
    }),
  };
}

/** @param schedule undefined on a server without one, which still has what other leaders have recorded */
export function createDoctorAsyncReads(schedule: ScheduleOperations | undefined): AsyncReadEndpoints {
  return {
    'Doctor.SnapshotSchedule': async (_request, context) => ({
      index: 1,
      value: schedule?.status() ?? readScheduleStatus(context.reader()),
    }),
  };
}

function requireAllNames({ authorizer }: ReadContext, ...resources: readonly AclResource[]): void {
  for (const resource of resources) requireAccessBelow(authorizer, resource, '', 'read');
}
