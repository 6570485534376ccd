/** What the controller needs to keep the auth method and its binding rules, and to delete the tokens of dead pods. */
export const IDENTITY_PERMISSIONS = {
  cluster: [
    { apiGroups: [''], resources: ['serviceaccounts'], verbs: ['list', 'watch'] },
    { apiGroups: [''], resources: ['pods'], verbs: ['get'] },
  ],
  namespace: [{ apiGroups: [''], resources: ['secrets'], verbs: ['list', 'watch'] }],
};
