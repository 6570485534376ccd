import { readClusterId } from '../common/cluster-id.ts';
import type { LeaderTask } from '../common/context.ts';
import { followEntryResources } from './entries.ts';
import { ENTRY_KINDS } from './kinds.ts';
import { followPeerings } from './peerings.ts';
import { followRegistrations } from './registrations.ts';
import { followVirtualIps } from './virtual-ips.ts';

export { createResourceAdmission } from './admission.ts';

/** Follows the custom resources. Each kind starts on its own, so that one whose definition is missing holds up no other. */
export const followResources: LeaderTask = async (context) => {
  const clusterId = await readClusterId(context);
  const owner = { clusterId, datacenter: context.settings.global.datacenter };
  await Promise.all([
    ...ENTRY_KINDS.map((kind) => followEntryResources(kind, owner, context)),
    followVirtualIps(context),
    followPeerings(clusterId, context),
    followRegistrations(clusterId, context),
  ]);
};
