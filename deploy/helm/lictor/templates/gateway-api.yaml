{{- /*
Installs those definitions of the Gateway API that the cluster lacks. The folder crds/ cannot do that, because Helm 4 applies its files over
the definitions that exist. One that a user has since replaced by another release of the API leaves the manifest, and is kept.
*/}}
{{- $values := .Values.connectInject }}
{{- if and $values.enabled $values.apiGateway.enabled $values.apiGateway.manageExternalCRDs }}
{{- range $path, $_ := .Files.Glob "files/gateway-api/*.yaml" }}
  {{- $text := $.Files.Get $path }}
  {{- $own := (fromYaml $text).metadata }}
  {{- $found := (lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" $own.name).metadata }}
  {{- $marks := dict "meta.helm.sh/release-name" $.Release.Name "meta.helm.sh/release-namespace" $.Release.Namespace }}
  {{- $isOwn := true }}
  {{- range $key, $value := merge $marks $own.annotations }}
    {{- $isOwn = and $isOwn (eq $value (get (($found).annotations | default dict) $key)) }}
  {{- end }}
  {{- if or (not $found) $isOwn }}
---
{{ $text }}
  {{- end }}
{{- end }}
{{- end }}
