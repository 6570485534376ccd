import { type ScheduleStatus, scheduleStatus, schema } from '@lictor/protocol/internal';
import { systemMetadataTable } from '../../state/tables/system.ts';
import type { StateReader, StateTxn } from '../../state/types.ts';
import { CommandFailure, type CommandHandlers } from '../types.ts';

export const SNAPSHOT_SCHEDULE_RECORD = 'snapshot-schedule.record';

/** The status is system metadata, which backups leave out and restores keep: it describes this cluster, not its data. */
const STATUS_KEY = 'snapshot-schedule';
const NOTHING_YET: ScheduleStatus = { last: null, failures: 0, error: '' };
const isStatus = schema.guard(scheduleStatus);

export const snapshotScheduleCommands = { [SNAPSHOT_SCHEDULE_RECORD]: applyRecord } satisfies CommandHandlers;

export function readScheduleStatus(reader: StateReader): ScheduleStatus {
  const row = reader.get(systemMetadataTable, STATUS_KEY);
  return row === undefined ? NOTHING_YET : (JSON.parse(row.Value) as ScheduleStatus);
}

function applyRecord(txn: StateTxn, body: ScheduleStatus): undefined | CommandFailure {
  if (!isStatus(body)) return new CommandFailure('invalid-argument', `malformed command ${SNAPSHOT_SCHEDULE_RECORD}`);
  txn.put(systemMetadataTable, { Key: STATUS_KEY, Value: JSON.stringify(body), CreateIndex: 0, ModifyIndex: 0 });
  return undefined;
}
