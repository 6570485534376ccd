/**
 * What injection may do. It reads the labels and limits of a pod's namespace, and the release's version from the CA's Secret. It labels a
 * namespace that had its annotation before the install.
 */
export const INJECT_PERMISSIONS = {
  cluster: [
    { apiGroups: [''], resources: ['namespaces'], verbs: ['get', 'list', 'watch', 'patch'] },
    { apiGroups: [''], resources: ['limitranges', 'resourcequotas'], verbs: ['list'] },
  ],
  namespace: [{ apiGroups: [''], resources: ['secrets'], verbs: ['get'] }],
};
