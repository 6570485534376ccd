/**
 * What the webhook server may do. It selects the CA's Secret and the two webhook configurations by their names, so a role can limit these
 * rules with `resourceNames`.
 */
export const WEBHOOK_PERMISSIONS = {
  cluster: [
    {
      apiGroups: ['admissionregistration.k8s.io'],
      resources: ['mutatingwebhookconfigurations', 'validatingwebhookconfigurations'],
      verbs: ['list', 'watch', 'update'],
    },
  ],
  namespace: [{ apiGroups: [''], resources: ['secrets'], verbs: ['list', 'watch'] }],
};
