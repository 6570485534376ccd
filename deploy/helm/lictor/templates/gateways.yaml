{{- /* The controller registers the pods of these gateways, and gives them their identities. */}}
{{- $gateways := list }}

{{- if .Values.meshGateway.enabled }}
  {{- $values := .Values.meshGateway }}
  {{- $service := $values.service }}
  {{- $wan := $values.wanAddress }}
  {{- $port := $wan.port }}
  {{- if eq $wan.source "Service" }}{{ $port = eq $service.type "NodePort" | ternary $service.nodePort $service.port }}{{ end }}
  {{- if not $port }}{{ fail "meshGateway.service.nodePort is required, because other clusters must know the port" }}{{ end }}
  {{- $annotations := dict "mesh-gateway-container-port" $values.containerPort "gateway-wan-address-source" $wan.source "gateway-wan-port" $port }}
  {{- if eq $wan.source "Static" }}
    {{- $_ := required "meshGateway.wanAddress.static is required, because the source is Static" $wan.static | set $annotations "gateway-wan-address-static" }}
  {{- end }}
  {{- $ports := list (dict "port" $service.port "targetPort" $values.containerPort "nodePort" $service.nodePort) }}
  {{- $gateway := dict "kind" "mesh-gateway" "name" $values.consulServiceName "component" "mesh-gateway" "values" $values }}
  {{- $gateways = append $gateways (merge $gateway (dict "annotations" $annotations "ports" $ports)) }}
{{- end }}

{{- range $kind, $group := dict "ingress-gateway" .Values.ingressGateways "terminating-gateway" .Values.terminatingGateways }}
  {{- range $own := ternary $group.gateways list $group.enabled }}
    {{- $values := mergeOverwrite (deepCopy $group.defaults) $own }}
    {{- $ports := ($values.service).ports }}
    {{- $gateway := dict "kind" $kind "name" $own.name "component" $own.name "values" $values "annotations" dict "ports" $ports }}
    {{- $gateways = append $gateways $gateway }}
  {{- end }}
{{- end }}

{{- $taken := dict }}
{{- range $gateways }}
  {{- if not $.Values.connectInject.enabled }}{{ fail (printf "the gateway %s needs connectInject.enabled" .name) }}{{ end }}
  {{- if or (hasKey $taken .name) (hasKey $taken .component) }}{{ fail (printf "two gateways have the name %s" .name) }}{{ end }}
  {{- $_ := set (set $taken .name true) .component true }}
  {{- include "lictor.gateway" (list $ .) }}
{{- end }}
