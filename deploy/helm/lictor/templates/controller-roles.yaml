{{- /* The controller gets the permissions of those of its parts that the values turn on. */}}
{{- $global := .Values.global }}
{{- $injects := .Values.connectInject.enabled }}
{{- $logsIn := and $injects $global.acls.manageSystemACLs }}
{{- $isOn := dict
  "api" true
  "certificates" (and $global.tls.enabled (not .Values.server.serverCert.secretName))
  "webhook" true
  "inject" $injects
  "identity" $logsIn
  "pods" $injects
  "resources" $injects
  "resources.peering" (and $injects $global.peering.enabled)
  "gateway" (and $injects .Values.connectInject.apiGateway.enabled)
  "sync" .Values.syncCatalog.enabled }}
{{- $parts := list }}
{{- range $part, $on := $isOn }}{{ if $on }}{{ $parts = append $parts $part }}{{ end }}{{ end }}
{{- include "lictor.account" (list . "controller" $parts dict) }}
{{- if $logsIn }}
{{- $reviewer := printf "%s-auth-method" (include "lictor.fullname" .) }}
{{- /* The servers ask Kubernetes with this account's token whether that of a pod is valid. */}}
{{- include "lictor.account" (list . "auth-method" (list "install.reviewer") dict) }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  {{- include "lictor.metadata" (list . "auth-method" "auth-method") | nindent 2 }}
  annotations:
    kubernetes.io/service-account.name: {{ $reviewer }}
{{- end }}
