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
