/** What injection may do. It reads the labels of a pod's namespace, and labels a namespace that had its annotation before the install. */
export const INJECT_PERMISSIONS = {
  cluster: [{ apiGroups: [''], resources: ['namespaces'], verbs: ['get', 'list', 'watch', 'patch'] }],
  namespace: [],
};
