import { GROUP } from '../common/names.ts';
import { RESOURCE_KINDS } from './kinds.ts';

const PLURALS = RESOURCE_KINDS.map(({ plural }) => plural);

export const RESOURCES_PERMISSIONS = {
  cluster: [
    // A patch of the resource itself adds or removes the finalizer.
    { apiGroups: [GROUP], resources: PLURALS, verbs: ['list', 'watch', 'patch'] },
    { apiGroups: [GROUP], resources: PLURALS.map((plural) => `${plural}/status`), verbs: ['patch'] },
    { apiGroups: [''], resources: ['namespaces'], verbs: ['get'] },
    { apiGroups: [''], resources: ['services'], verbs: ['list', 'watch'] },
  ],
  namespace: [],
};

/** What `global.peering.enabled` needs in addition: the tokens of peerings are in Secrets beside their resources. */
export const PEERING_PERMISSIONS = {
  cluster: [{ apiGroups: [''], resources: ['secrets'], verbs: ['get', 'list', 'watch', 'create', 'patch', 'delete'] }],
  namespace: [],
};
