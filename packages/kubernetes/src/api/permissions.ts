/** What every controller needs: its lease, and events beside the objects of any namespace. */
export const API_PERMISSIONS = {
  cluster: [{ apiGroups: [''], resources: ['events'], verbs: ['create', 'patch'] }],
  namespace: [{ apiGroups: ['coordination.k8s.io'], resources: ['leases'], verbs: ['get', 'create', 'update'] }],
};
