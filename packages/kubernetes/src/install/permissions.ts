import { GROUP } from '../common/names.ts';

/** What `lictor kubernetes setup` needs. It cannot change or delete a Secret. */
export const SETUP_PERMISSIONS = {
  cluster: [],
  namespace: [{ apiGroups: [''], resources: ['secrets'], verbs: ['get', 'create'] }],
};

/** What `lictor kubernetes cleanup` needs. Its account exists only during an uninstall. */
export const CLEANUP_PERMISSIONS = {
  cluster: [
    {
      apiGroups: ['admissionregistration.k8s.io'],
      resources: ['mutatingwebhookconfigurations', 'validatingwebhookconfigurations'],
      verbs: ['delete'],
    },
    { apiGroups: ['apiextensions.k8s.io'], resources: ['customresourcedefinitions'], verbs: ['list', 'delete'] },
    { apiGroups: [GROUP], resources: ['*'], verbs: ['get', 'list', 'patch'] },
    { apiGroups: ['gateway.networking.k8s.io'], resources: ['gatewayclasses'], verbs: ['list', 'delete'] },
    { apiGroups: ['gateway.networking.x-k8s.io'], resources: ['xmeshes'], verbs: ['list', 'delete'] },
    { apiGroups: ['apps'], resources: ['deployments'], verbs: ['list', 'delete'] },
    { apiGroups: [''], resources: ['services', 'serviceaccounts', 'secrets'], verbs: ['list', 'delete'] },
  ],
  namespace: [
    { apiGroups: [''], resources: ['pods'], verbs: ['list'] },
    { apiGroups: ['coordination.k8s.io'], resources: ['leases'], verbs: ['delete'] },
    { apiGroups: ['batch'], resources: ['jobs'], verbs: ['list', 'delete'] },
  ],
};

/** What the servers need at a pod's login: they have its token reviewed, and read the annotations of its account. */
export const REVIEWER_PERMISSIONS = {
  cluster: [
    { apiGroups: ['authentication.k8s.io'], resources: ['tokenreviews'], verbs: ['create'] },
    { apiGroups: [''], resources: ['serviceaccounts'], verbs: ['get'] },
  ],
  namespace: [],
};
