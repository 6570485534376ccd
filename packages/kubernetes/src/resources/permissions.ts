import { GROUP } from '../common/names.ts';

const KINDS = [
  'exportedservices',
  'ingressgateways',
  'jwtproviders',
  'meshes',
  'peeringacceptors',
  'peeringdialers',
  'proxydefaults',
  'registrations',
  'servicedefaults',
  'serviceintentions',
  'serviceresolvers',
  'servicerouters',
  'servicesplitters',
  'terminatinggateways',
];

export const PERMISSIONS = {
  cluster: [
    // A patch of the resource itself adds or removes the finalizer.
    { apiGroups: [GROUP], resources: KINDS, verbs: ['list', 'watch', 'patch'] },
    { apiGroups: [GROUP], resources: KINDS.map((plural) => `${plural}/status`), verbs: ['patch'] },
    { apiGroups: [''], resources: ['namespaces'], verbs: ['get'] },
  ],
  namespace: [],
};

/** What `global.peering.enabled` needs in addition: the tokens of peerings are in Secrets beside their resources. */
export const PEERING_PERMISSIONS = {
  cluster: [{ apiGroups: [''], resources: ['secrets'], verbs: ['get', 'create', 'patch', 'delete'] }],
  namespace: [],
};
