{{/* The JSON that `lictor kubernetes` reads. It lacks the values that only place pods, so that a change of those restarts no more than it must. */}}
{{- define "lictor.settings" -}}
{{- $settings := dict
  "release" (dict "name" (include "lictor.fullname" .) "namespace" .Release.Namespace "helmName" .Release.Name)
  "global" (omit .Values.global "argocd" "extraLabels" "metrics" "recursors")
  "server" (pick .Values.server "serverCert")
  "connectInject" (omit .Values.connectInject "replicas" "disruptionBudget")
  "syncCatalog" .Values.syncCatalog
  "dns" (pick .Values.dns "enableRedirection")
  | deepCopy -}}
{{- include "lictor.quantitiesToText" $settings -}}
{{ toJson $settings }}
{{- end }}

{{/* Changes the requests and limits below a map in place: `cpu: 1` becomes text, and `cpu: null` goes. */}}
{{- define "lictor.quantitiesToText" -}}
{{- range $key, $value := . -}}
  {{- if and (kindIs "map" $value) (has $key (list "requests" "limits")) -}}
    {{- range $resource, $quantity := $value -}}
      {{- if kindIs "invalid" $quantity }}{{ $_ := unset $value $resource }}
      {{- else }}{{ $_ := set $value $resource (toJson $quantity | trimAll "\"") }}{{ end -}}
    {{- end -}}
  {{- else if kindIs "map" $value -}}
    {{- include "lictor.quantitiesToText" $value -}}
  {{- end -}}
{{- end -}}
{{- end }}
