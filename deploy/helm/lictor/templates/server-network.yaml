{{- $ports := include "lictor.apiPorts" . | fromYaml }}
# This Service names the servers before they are ready, because they need the names to find each other.
apiVersion: v1
kind: Service
metadata:
  {{- include "lictor.metadata" (list . "server" "server") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "lictor.selector" (list . "server") | nindent 4 }}
  ports:
    {{- range $name, $port := $ports }}
    - { name: {{ $name }}, port: {{ $port }} }
    {{- end }}
    - { name: server, port: 8300 }
    - { name: serflan-tcp, port: 8301 }
    - { name: serflan-udp, port: 8301, protocol: UDP }
---
# This Service has one address that leads to the servers that are ready, so its callers depend on no cache of DNS.
apiVersion: v1
kind: Service
metadata:
  {{- include "lictor.metadata" (list . "api" "server") | nindent 2 }}
spec:
  selector:
    {{- include "lictor.selector" (list . "server") | nindent 4 }}
  ports:
    {{- range $name, $port := $ports }}
    - { name: {{ $name }}, port: {{ $port }} }
    {{- end }}
{{- if and .Values.ui.enabled .Values.ui.service.enabled }}
{{- $service := .Values.ui.service }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "lictor.metadata" (list . "ui" "server") | nindent 2 }}
  {{- with $service.annotations }}
  annotations:
    {{- include "lictor.yaml" (list $ .) | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  selector:
    {{- include "lictor.selector" (list . "server") | nindent 4 }}
  ports:
    {{- range $name, $port := omit $ports "grpc" }}
    - name: {{ $name }}
      port: {{ get $service.port $name }}
      targetPort: {{ $port }}
      {{- with get ($service.nodePort | default dict) $name }}
      nodePort: {{ . }}
      {{- end }}
    {{- end }}
  {{- with $service.additionalSpec }}
  {{- include "lictor.yaml" (list $ .) | nindent 2 }}
  {{- end }}
{{- end }}
{{- if .Values.dns.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "lictor.metadata" (list . "dns" "server") | nindent 2 }}
  {{- with .Values.dns.annotations }}
  annotations:
    {{- include "lictor.yaml" (list $ .) | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.dns.type }}
  {{- with .Values.dns.clusterIP }}
  clusterIP: {{ quote . }}
  {{- end }}
  selector:
    {{- include "lictor.selector" (list . "server") | nindent 4 }}
  ports:
    - { name: dns-tcp, port: 53, targetPort: 8600 }
    - { name: dns-udp, port: 53, targetPort: 8600, protocol: UDP }
  {{- with .Values.dns.additionalSpec }}
  {{- include "lictor.yaml" (list $ .) | nindent 2 }}
  {{- end }}
{{- end }}
{{- if .Values.server.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "lictor.metadata" (list . "server" "server") | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "lictor.selector" (list . "server") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "lictor.selector" (list . "server") | nindent 14 }}
    - ports:
        {{- range $ports }}
        - { port: {{ . }}, protocol: TCP }
        {{- end }}
        {{- if .Values.dns.enabled }}
        - { port: 8600, protocol: TCP }
        - { port: 8600, protocol: UDP }
        {{- end }}
{{- end }}
