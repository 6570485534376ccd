{{- if .Values.connectInject.enabled }}
# The controller writes the caBundle, which an upgrade leaves alone because this template has none.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ include "lictor.fullname" . }}-controller
  labels:
    {{- include "lictor.labels" . | nindent 4 }}
webhooks:
  - name: resources.consul.hashicorp.com
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
    clientConfig:
      service:
        name: {{ include "lictor.fullname" . }}-controller
        namespace: {{ .Release.Namespace }}
        path: /resources
        port: 443
    # Deletions, finalizers and the status never reach the webhook, so they work while it is down.
    matchConditions:
      - name: new-spec
        expression: oldObject == null || object.?spec != oldObject.?spec
    rules:
      - apiGroups: [consul.hashicorp.com]
        apiVersions: [v1alpha1]
        operations: [CREATE, UPDATE]
        resources:
          - controlplanerequestlimits
          - exportedservices
          - ingressgateways
          - jwtproviders
          - meshes
          - peeringacceptors
          - peeringdialers
          - proxydefaults
          - registrations
          - samenessgroups
          - servicedefaults
          - serviceintentions
          - serviceresolvers
          - servicerouters
          - servicesplitters
          - terminatinggateways
{{- end }}
