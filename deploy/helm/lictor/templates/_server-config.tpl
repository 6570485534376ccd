{{/* The configuration of the servers without its secrets, as the data of a ConfigMap. An agent reads the files in the order of their names. */}}
{{- define "lictor.serverConfig" -}}
chart.json: {{ include "lictor.serverDefaults" . | fromYaml | toPrettyJson | quote }}
{{- with .Values.server.extraConfig }}
{{- $json := kindIs "string" . | ternary (include "lictor.yaml" (list $ .)) (toPrettyJson .) }}
{{- with (fromJson $json).Error }}{{ fail (printf "server.extraConfig is not a JSON object: %s" .) }}{{ end }}
extra.json: {{ quote $json }}
{{- end }}
{{- end }}

{{- define "lictor.serverDefaults" -}}
{{- $global := .Values.global -}}
{{- $server := printf "%s-server" (include "lictor.fullname" .) -}}
server: true
datacenter: {{ quote $global.datacenter }}
domain: {{ quote $global.domain }}
log_level: {{ $global.logLevel }}
log_json: {{ $global.logJSON }}
recursors: {{ $global.recursors | default list | toJson }}
bootstrap_expect: {{ .Values.server.replicas }}
# A server that is being replaced keeps its vote. Otherwise it would return without one, and the next restart would end the quorum.
autopilot: { min_quorum: {{ .Values.server.replicas }} }
# Each server is named, because the Service's name may at first resolve to the asking server alone, which would end its attempts.
retry_join:
  {{- range until (int .Values.server.replicas) }}
  - {{ $server }}-{{ . }}.{{ $server }}.{{ $.Release.Namespace }}.svc
  {{- end }}
retry_interval: 2s
# These two let a new release start on the volumes of an old one, whenever that has ended and whatever its gossip key was.
disable_keyring_file: true
server_rejoin_age_max: 87600h
# The kubelet replaces the files of a certificate that was renewed.
auto_reload_config: true
ui_config: { enabled: {{ .Values.ui.enabled }} }
client_addr: 0.0.0.0
addresses:
  http: {{ include "lictor.servesHttp" . | empty | ternary "127.0.0.1" "0.0.0.0" }}
  dns: {{ .Values.dns.enabled | ternary "0.0.0.0" "127.0.0.1" }}
ports:
  serf_wan: -1
  {{- if $global.tls.enabled }}
  https: 8501
  grpc_tls: 8502
  {{- else }}
  grpc: 8502
  grpc_tls: -1
  {{- end }}
{{- if $global.tls.enabled }}
tls:
  defaults: { ca_file: /lictor/tls/ca.crt, cert_file: /lictor/tls/tls.crt, key_file: /lictor/tls/tls.key }
  internal_rpc: { verify_incoming: true, verify_outgoing: true, verify_server_hostname: true }
{{- end }}
{{- if $global.acls.manageSystemACLs }}
acl: { enabled: true, default_policy: deny }
{{- end }}
{{- if include "lictor.servesMetrics" . }}
telemetry: { prometheus_retention_time: {{ quote $global.metrics.agentMetricsRetentionTime }}, disable_hostname: true }
{{- end }}
{{- end }}

{{/* These two are empty for "no". */}}
{{- define "lictor.servesHttp" -}}
{{ if not (and .Values.global.tls.enabled .Values.global.tls.httpsOnly) }}yes{{ end }}
{{- end }}

{{- define "lictor.servesMetrics" -}}
{{ if and .Values.global.metrics.enabled .Values.global.metrics.enableAgentMetrics }}yes{{ end }}
{{- end }}

{{/* The scheme and the port of the API for the release's own pods. The scheme is also the name of the port. */}}
{{- define "lictor.api" -}}
{{ .Values.global.tls.enabled | ternary "{ scheme: https, port: 8501 }" "{ scheme: http, port: 8500 }" }}
{{- end }}

{{/* The ports of the servers that other pods may use, by name. */}}
{{- define "lictor.apiPorts" -}}
grpc: 8502
{{- if .Values.global.tls.enabled }}
https: 8501
{{- end }}
{{- if include "lictor.servesHttp" . }}
http: 8500
{{- end }}
{{- end }}
