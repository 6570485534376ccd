/** What catalog sync needs of Kubernetes' API. It writes Services only in the release's namespace. */
export const SYNC_PERMISSIONS = {
  cluster: [
    { apiGroups: [''], resources: ['services', 'nodes'], verbs: ['list', 'watch'] },
    { apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], verbs: ['list', 'watch'] },
    { apiGroups: [''], resources: ['namespaces'], verbs: ['get'] },
    { apiGroups: [''], resources: ['events'], verbs: ['create', 'patch'] },
  ],
  namespace: [{ apiGroups: [''], resources: ['services'], verbs: ['create', 'patch', 'delete'] }],
};
