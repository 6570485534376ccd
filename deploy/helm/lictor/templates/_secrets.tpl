{{/* Where the secrets are, each as `{ name, key }`: in a Secret of the user's, or in one that `lictor kubernetes setup` creates. */}}

{{- define "lictor.serverCa" -}}
{{- $own := .Values.global.tls.caCert -}}
name: {{ $own.secretName | default (printf "%s-ca" (include "lictor.fullname" .)) | quote }}
key: {{ and $own.secretName $own.secretKey | default "tls.crt" | quote }}
{{- end }}

{{- define "lictor.bootstrapToken" -}}
{{- $own := .Values.global.acls.bootstrapToken -}}
name: {{ $own.secretName | default (printf "%s-bootstrap-acl-token" (include "lictor.fullname" .)) | quote }}
key: {{ $own.secretKey | default "token" | quote }}
{{- end }}

{{/* This one is empty when gossip is not encrypted. */}}
{{- define "lictor.gossipKey" -}}
{{- $own := .Values.global.gossipEncryption -}}
{{- if or $own.secretName $own.autoGenerate -}}
name: {{ $own.secretName | default (printf "%s-gossip-encryption-key" (include "lictor.fullname" .)) | quote }}
key: {{ $own.secretKey | default "key" | quote }}
{{- end -}}
{{- end }}
