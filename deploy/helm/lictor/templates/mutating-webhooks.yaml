{{- /*
A webhook that is down refuses what it matches, so these match only what would be changed or refused. They make the same decision as
isSelected in packages/kubernetes/src/inject/selection.ts. The controller writes caBundle.
*/}}
{{- if .Values.connectInject.enabled }}
{{- $inject := .Values.connectInject }}
{{- $name := printf "%s-controller" (include "lictor.fullname" .) }}
{{- $key := "consul.hashicorp.com/connect-inject" }}
{{- $no := list "false" "False" "FALSE" "f" "F" "0" | toJson }}
{{- $annotation := printf "object.metadata.?annotations[?'%s']" $key }}
{{- $label := printf "object.metadata.?labels[?'%s']" $key }}
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: {{ $name }}
  labels:
    {{- include "lictor.labels" . | nindent 4 }}
webhooks:
  {{- /* A condition cannot see a pod's namespace, and a selector cannot see its annotations, so pods need two webhooks. */}}
  {{- range $decider := ternary (list) (list "pod" "namespace") (empty $inject.k8sAllowNamespaces) }}
  - name: inject-by-{{ $decider }}.consul.hashicorp.com
    clientConfig:
      service: { name: {{ $name }}, namespace: {{ $.Release.Namespace | quote }}, path: /pods }
    rules:
      - { apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE], scope: Namespaced }
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
    reinvocationPolicy: IfNeeded
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: {{ concat (list "kube-system" "kube-public") $inject.k8sDenyNamespaces | uniq | toJson }}
        {{- if not (has "*" $inject.k8sAllowNamespaces) }}
        - { key: kubernetes.io/metadata.name, operator: In, values: {{ toJson $inject.k8sAllowNamespaces }} }
        {{- end }}
        {{- if eq $decider "namespace" }}
        - { key: {{ $key }}, operator: NotIn, values: {{ $no }} }
        {{- if not $inject.default }}
        - { key: {{ $key }}, operator: Exists }
        {{- end }}
        {{- end }}
    matchConditions:
      {{- if eq $decider "pod" }}
      {{- /* A copy that `kubectl debug` has made has no metadata, and asks by the variable of its sidecar. */}}
      - name: pod-asks
        expression: >-
          !({{ $annotation }}.or({{ $label }}).orValue('false') in {{ $no }}) ||
          object.spec.?initContainers.orValue([]).exists(c, c.?env.orValue([]).exists(e, e.name == 'LICTOR_POD_METADATA'))
      {{- else }}
      - name: pod-is-silent
        expression: >-
          !{{ $annotation }}.or({{ $label }}).hasValue()
      - name: not-a-gateway
        expression: >-
          !object.metadata.?annotations[?'consul.hashicorp.com/gateway-kind'].hasValue()
      - name: not-of-the-release
        expression: >-
          request.namespace != '{{ $.Release.Namespace }}' ||
          object.metadata.?labels[?'app'].orValue('') != 'lictor' ||
          object.metadata.?labels[?'release'].orValue('') != '{{ $.Release.Name }}'
      {{- end }}
  {{- end }}
  - name: label-namespace.consul.hashicorp.com
    clientConfig:
      service: { name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}, path: /namespaces }
    rules:
      - { apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [CREATE, UPDATE], scope: Cluster }
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
    matchConditions:
      - name: label-must-follow
        expression: >-
          {{ $annotation }}.hasValue()
          ? {{ $annotation }} != {{ $label }}
          : oldObject != null && oldObject.metadata.?annotations[?'{{ $key }}'].hasValue()
{{- end }}
