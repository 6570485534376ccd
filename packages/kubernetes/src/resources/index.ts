import { readClusterId } from '../common/cluster-id.ts';
import type { LeaderTask } from '../common/context.ts';
import { type ObjectProblem, publishProblems } from '../common/problems.ts';
import { followEntryResources } from './entries.ts';
import { ENTRY_KINDS, RESOURCE_KINDS, type ResourceKind } from './kinds.ts';
import { followPeerings } from './peerings.ts';
import { followRegistrations } from './registrations.ts';
import { syncedConditionOf } from './status.ts';
import { followVirtualIps } from './virtual-ips.ts';

export { createResourceAdmission } from './admission.ts';

/** Follows the custom resources. Each kind starts on its own, so that one whose definition is missing holds up no other. */
export const followResources: LeaderTask = async (context) => {
  const clusterId = await readClusterId(context);
  const owner = { clusterId, datacenter: context.settings.global.datacenter };
  const problemsOf = (type: ResourceKind): ObjectProblem[] =>
    context.informers
      .of(type)
      .list()
      .flatMap((resource) => {
        const { status, message = '' } = syncedConditionOf(resource) ?? {};
        return status === 'False' ? { kind: type.kind, metadata: resource.metadata, message } : [];
      });
  publishProblems('resources', () => RESOURCE_KINDS.flatMap(problemsOf), clusterId, context);
  await Promise.all([
    ...ENTRY_KINDS.map((kind) => followEntryResources(kind, owner, context)),
    followVirtualIps(context),
    followPeerings(clusterId, context),
    followRegistrations(clusterId, context),
  ]);
};
