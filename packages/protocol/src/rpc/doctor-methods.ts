import { accessTo, checked, required } from './acl-rule.ts';
import type { DoctorContract } from './doctor-contract.ts';
import { type MethodTable, nothing, READ } from './method-rules.ts';

/** These methods refuse a token that may read only a part, because a filtered answer would look like a healthy cluster. */
export const DOCTOR_METHODS: Pick<MethodTable, keyof DoctorContract> = {
  'Doctor.StoppedProxies': { ...READ, isRequest: nothing, acl: checked('node:read and service:read for all names') },
  'Doctor.DeniedUpstreams': { ...READ, isRequest: nothing, acl: checked('service:read and intention:read for all names') },
  'Doctor.UnusedEntries': { ...READ, isRequest: nothing, acl: checked('mesh:read, and service:read and intention:read for all names') },
  'Doctor.SnapshotSchedule': { ...READ, isRequest: nothing, acl: required(() => accessTo('operator', 'read')) },
};
