# What the cluster has beside the suite's own manifests.
apiVersion: consul.hashicorp.com/v1alpha1
kind: ServiceIntentions
metadata: { name: all }
spec:
  destination: { name: "*" }
  sources: [{ name: "*", action: allow }]
---
# Pods that no test calls are kept out. The test fills in the pattern.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: lean }
spec:
  matchConstraints: { resourceRules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }] }
  validations: [{ expression: "!object.metadata.?labels.?app.orValue('').matches('^(UNUSED)')" }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: lean }
spec: { policyName: lean, validationActions: [Deny] }
