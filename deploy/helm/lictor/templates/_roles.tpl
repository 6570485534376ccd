{{/*
A ServiceAccount with its roles. It takes (list $ COMPONENT PARTS ANNOTATIONS), where PARTS are keys of files/permissions.yaml. A rule for
webhook configurations is limited to the release's own, because the right to change any would be the right to change every pod.
*/}}
{{- define "lictor.account" -}}
{{- $root := first . -}}
{{- $component := index . 1 -}}
{{- $permissions := $root.Files.Get "files/permissions.yaml" | fromYaml -}}
{{- $metadata := include "lictor.metadata" (list $root $component $component) | fromYaml -}}
{{- with index . 3 }}{{ $_ := set $metadata "annotations" . }}{{ end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- toYaml $metadata | nindent 2 }}
{{- range $scope, $kind := dict "cluster" "ClusterRole" "namespace" "Role" }}
{{- $rules := list }}
{{- range $part := index $ 2 }}{{ $rules = concat $rules (dig $part $scope list $permissions) }}{{ end }}
{{- $own := eq $scope "cluster" | ternary (omit $metadata "namespace") $metadata }}
{{- if $rules }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  {{- toYaml $own | nindent 2 }}
rules:
  {{- range uniq $rules }}
  {{- if has "admissionregistration.k8s.io" .apiGroups }}
  - {{ merge (dict "resourceNames" (list (printf "%s-controller" (include "lictor.fullname" $root)))) . | toJson }}
  {{- else }}
  - {{ toJson . }}
  {{- end }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  {{- toYaml $own | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $own.name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $metadata.name }}, namespace: {{ quote $metadata.namespace }} }
{{- end }}
{{- end }}
{{- end }}
