{{/*
The prefix of the names of all objects. With the longest suffix, "-terminating-gateway", it is still a DNS label, and the servers' pods
can carry their revision in a label.
*/}}
{{- define "lictor.fullname" -}}
{{- $default := ternary .Release.Name (printf "%s-lictor" .Release.Name) (contains "lictor" .Release.Name) -}}
{{- .Values.global.name | default $default | trunc 43 | trimSuffix "-" -}}
{{- end }}

{{/* The labels by which the pods of a release are selected, together with the label "component". They never change. */}}
{{- define "lictor.selectorLabels" -}}
app: lictor
release: {{ .Release.Name | quote }}
{{- end }}

{{/* The labels of every object. Pods get only the selector's, so that a new version of the chart alone restarts none. */}}
{{- define "lictor.labels" -}}
{{ include "lictor.selectorLabels" . }}
app.kubernetes.io/name: lictor
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* The security context of a pod that meets the standard "restricted". */}}
{{- define "lictor.podSecurityContext" -}}
runAsNonRoot: true
runAsUser: 8500
runAsGroup: 8500
fsGroup: 8500
fsGroupChangePolicy: OnRootMismatch
seccompProfile: { type: RuntimeDefault }
{{- end }}

{{/* The image and the security context of a container that meets the standard "restricted". */}}
{{- define "lictor.container" -}}
image: {{ .Values.global.image | quote }}
imagePullPolicy: {{ .Values.global.imagePullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{/* Renders a value that is plain YAML or, as in Consul's chart, a template of YAML in a string. It takes (list $ VALUE). */}}
{{- define "lictor.yaml" -}}
{{- $value := index . 1 -}}
{{- if kindIs "string" $value }}{{ tpl $value (first .) | trim }}{{ else if $value }}{{ toYaml $value }}{{ end -}}
{{- end }}

{{/* The labels of the pods of a component. It takes (list $ COMPONENT VALUES), where VALUES may have extraLabels. */}}
{{- define "lictor.podLabels" -}}
{{- $root := first . -}}
{{- $own := include "lictor.selectorLabels" $root | fromYaml | merge (dict "component" (index . 1)) -}}
{{ merge $own ((index . 2).extraLabels | default dict) ($root.Values.global.extraLabels | default dict) | toYaml }}
{{- end }}

{{/* The fields of a pod's spec that every pod of the release has, and those that place it. It takes (list $ COMPONENT VALUES). */}}
{{- define "lictor.podSpec" -}}
{{- $root := first . -}}
{{- $values := index . 2 -}}
enableServiceLinks: false
securityContext:
  {{- include "lictor.podSecurityContext" $root | nindent 2 }}
{{- with $root.Values.global.imagePullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- with $values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- range $field := list "affinity" "tolerations" "topologySpreadConstraints" "nodeSelector" }}
{{- with get $values $field }}
{{ $field }}:
  {{- include "lictor.yaml" (list $root .) | nindent 2 }}
{{- end }}
{{- end }}
{{- if not $values.affinity }}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      {{- range $key, $weight := dict "kubernetes.io/hostname" 100 "topology.kubernetes.io/zone" 50 }}
      - weight: {{ $weight }}
        podAffinityTerm:
          topologyKey: {{ $key }}
          labelSelector:
            matchLabels:
              {{- include "lictor.selectorLabels" $root | nindent 14 }}
              component: {{ index $ 1 }}
      {{- end }}
{{- end }}
{{- end }}

{{/* The name, namespace and labels of an object. It takes (list $ SUFFIX COMPONENT). */}}
{{- define "lictor.metadata" -}}
name: {{ include "lictor.fullname" (first .) }}-{{ index . 1 }}
namespace: {{ (first .).Release.Namespace | quote }}
labels:
  {{- include "lictor.labels" (first .) | nindent 2 }}
  component: {{ index . 2 }}
{{- end }}

{{/* The labels that select the pods of a component. It takes (list $ COMPONENT). */}}
{{- define "lictor.selector" -}}
{{ include "lictor.selectorLabels" (first .) }}
component: {{ index . 1 }}
{{- end }}

{{/* A PodDisruptionBudget, if the values ask for it. It takes (list $ COMPONENT VALUES). */}}
{{- define "lictor.disruptionBudget" -}}
{{- $budget := (index . 2).disruptionBudget -}}
{{- if $budget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "lictor.metadata" (list (first .) (index . 1) (index . 1)) | nindent 2 }}
spec:
  {{- if not (kindIs "invalid" $budget.minAvailable) }}
  minAvailable: {{ $budget.minAvailable }}
  {{- else }}
  maxUnavailable: {{ kindIs "invalid" $budget.maxUnavailable | ternary 1 $budget.maxUnavailable }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "lictor.selector" . | nindent 6 }}
{{- end }}
{{- end }}
