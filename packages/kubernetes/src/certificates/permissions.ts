/** What the renewal of the servers' certificate needs: it reads the CA, and applies their Secret. */
export const CERTIFICATES_PERMISSIONS = {
  cluster: [],
  namespace: [{ apiGroups: [''], resources: ['secrets'], verbs: ['get', 'create', 'patch'] }],
};
