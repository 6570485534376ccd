# What the cluster has beside the suite's own manifests.
apiVersion: consul.hashicorp.com/v1alpha1
kind: ServiceIntentions
metadata: { name: all }
spec:
  destination: { name: "*" }
  sources: [{ name: "*", action: allow }]
---
apiVersion: consul.hashicorp.com/v1alpha1
kind: ProxyDefaults
metadata: { name: global }
spec: { config: { protocol: http } }
---
# The 13 pods that only the tests of gRPC, TLS, TCP and UDP call are kept out, so that a small machine suffices.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: lean }
spec:
  matchConstraints: { resourceRules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }] }
  validations: [{ expression: "!object.metadata.?labels.?app.orValue('').matches('^(grpc-infra-backend|tls-backend|tcp-backend$|udp$)')" }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: lean }
spec: { policyName: lean, validationActions: [Deny] }
