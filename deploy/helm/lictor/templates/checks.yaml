{{- /* Refuses, all at once, the values that the schema cannot explain: those of Consul's chart, and those that contradict each other. */}}
{{- $problems := list }}

{{- $consul := .Files.Get "files/consul-values.yaml" | fromYaml }}
{{- $values := toJson .Values | fromJson }}
{{- range $reason, $paths := $consul.reasons }}
  {{- range $path := $paths }}
    {{- $value := $values }}
    {{- range splitList "." $path }}{{ $value = get ($value | default dict) . }}{{ end }}
    {{- $isOff := and (kindIs "map" $value) (eq (toJson $value.enabled) "false") }}
    {{- $accepted := get $consul.accepted $path }}
    {{- $asksNothing := or $isOff (eq (toJson $value) (toJson $accepted) "\"-\"" "\"\"" "null") (not (or $value $accepted)) }}
    {{- if not $asksNothing }}{{ $problems = append $problems (printf "%s does not apply: %s" $path $reason) }}{{ end }}
  {{- end }}
{{- end }}

{{- $tls := .Values.global.tls }}
{{- $ownCertificate := .Values.server.serverCert.secretName }}
{{- if and $tls.caCert.secretName (not (or $tls.caKey.secretName $ownCertificate)) }}
  {{- $problems = append $problems "global.tls.caCert needs global.tls.caKey or server.serverCert" }}
{{- end }}
{{- if and (or $tls.caKey.secretName $ownCertificate) (not $tls.caCert.secretName) }}
  {{- $problems = append $problems "global.tls.caKey and server.serverCert need global.tls.caCert" }}
{{- end }}
{{- if and .Values.global.peering.enabled (not $tls.enabled) }}
  {{- $problems = append $problems "global.peering.enabled needs global.tls.enabled" }}
{{- end }}

{{- with $problems }}{{ fail (printf "\n- %s" (sortAlpha . | join "\n- ")) }}{{ end }}
