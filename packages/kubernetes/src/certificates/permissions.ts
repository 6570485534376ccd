/** What the renewal of the servers' certificate needs: it reads the CA, and applies their Secret. */
export const PERMISSIONS = {
  cluster: [],
  namespace: [{ apiGroups: [''], resources: ['secrets'], verbs: ['get', 'create', 'patch'] }],
};
