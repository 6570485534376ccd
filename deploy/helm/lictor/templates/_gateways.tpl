{{/*
The objects of a mesh, ingress or terminating gateway. It takes (list $ GATEWAY), a dict of:
  kind, name    the kind of gateway, and its name in the mesh
  component     the suffix of the names of its objects
  values        its values, with their defaults
  annotations   what else the controller must know of its pods
  ports         the ports of its Service, which it lacks when there are none
*/}}
{{- define "lictor.gateway" -}}
{{- $root := first . }}
{{- $gateway := last . }}
{{- $values := $gateway.values }}
{{- $component := $gateway.component }}
{{- $global := $root.Values.global }}
{{- $name := include "lictor.fullname" $root }}
{{- $lifecycle := $root.Values.connectInject.sidecarProxy.lifecycle }}
{{- $injected := dict "consul.hashicorp.com/connect-inject-status" "injected" "consul.hashicorp.com/connect-inject" "false" }}
{{- $annotations := dict "gateway-kind" $gateway.kind "connect-service" $gateway.name "transparent-proxy" "false" "enable-metrics" "false" }}
{{- $pod := include "lictor.podSpec" (list $root $component $values) | fromYaml }}
{{- /* The standard "restricted" allows this setting, with which the gateway can listen at any port. */}}
{{- $_ := set $pod.securityContext "sysctls" (list (dict "name" "net.ipv4.ip_unprivileged_port_start" "value" "0")) }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "lictor.metadata" (list $root $component $component) | nindent 2 }}
  {{- with $values.serviceAccount.annotations }}
  annotations:
    {{- include "lictor.yaml" (list $root .) | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- with $gateway.ports }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "lictor.metadata" (list $root $component $component) | nindent 2 }}
  {{- with $values.service.annotations }}
  annotations:
    {{- include "lictor.yaml" (list $root .) | nindent 4 }}
  {{- end }}
spec:
  type: {{ $values.service.type }}
  selector:
    {{- include "lictor.selector" (list $root $component) | nindent 4 }}
  ports:
    {{- range . }}
    - { name: port-{{ .port }}, port: {{ .port }}, targetPort: {{ .targetPort | default .port }}{{ with .nodePort }}, nodePort: {{ . }}{{ end }} }
    {{- end }}
  {{- with $values.service.additionalSpec }}
  {{- include "lictor.yaml" (list $root .) | nindent 2 }}
  {{- end }}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "lictor.metadata" (list $root $component $component) | nindent 2 }}
spec:
  replicas: {{ $values.replicas }}
  strategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 25% }
  selector:
    matchLabels:
      {{- include "lictor.selector" (list $root $component) | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "lictor.podLabels" (list $root $component $values) | nindent 8 }}
        {{- toYaml $injected | nindent 8 }}
      annotations:
        {{- $all := include "lictor.yaml" (list $root $values.annotations) | fromYaml | merge (deepCopy $injected) }}
        {{- range $key, $value := merge $annotations $gateway.annotations }}
        {{- $_ := set $all (printf "consul.hashicorp.com/%s" $key) (toString $value) }}
        {{- end }}
        {{- toYaml $all | nindent 8 }}
    spec:
      serviceAccountName: {{ $name }}-{{ $component }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: {{ add $lifecycle.defaultPreStopSeconds $lifecycle.defaultShutdownGracePeriodSeconds 5 }}
      {{- toYaml $pod | nindent 6 }}
      containers:
        - name: {{ $gateway.kind }}
          {{- include "lictor.container" $root | nindent 10 }}
          command: [lictor, dataplane]
          args:
            - -addresses={{ $name }}-server.{{ $root.Release.Namespace }}.svc
            - -grpc-port=8502
            {{- if $global.tls.enabled }}
            - -tls-server-name=server.{{ $global.datacenter }}.{{ $global.domain }}
            - -ca-certs=/lictor/tls/ca.crt
            {{- else }}
            - -tls-disabled
            {{- end }}
            {{- if $global.acls.manageSystemACLs }}
            - -credential-type=login
            - -login-auth-method={{ $name }}-k8s-auth-method
            - -login-bearer-token-path=/var/run/secrets/lictor/token
            - -login-meta=pod=$(POD_NAMESPACE)/$(POD_NAME)
            - -login-meta=pod-uid=$(POD_UID)
            {{- end }}
            - -proxy=builtin
            - -proxy-node-name=$(NODE_NAME)-virtual
            - -proxy-meta=pod-uid=$(POD_UID)
            - "-probe-bind-addr=[$(POD_IP)]:20300"
            - -probe-host=$(POD_IP)
            - -graceful-port=20600
            - -log-level={{ $global.logLevel }}
            - -log-json={{ $global.logJSON }}
            - -shutdown-drain-listeners
            - -shutdown-grace-period-seconds={{ $lifecycle.defaultShutdownGracePeriodSeconds }}
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: POD_UID, valueFrom: { fieldRef: { fieldPath: metadata.uid } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: NODE_NAME, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
          readinessProbe:
            httpGet: { path: /ready, port: 20300 }
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 5
          {{- with $lifecycle.defaultPreStopSeconds }}
          # New connections arrive until every node and caller has learnt that the pod is ending.
          lifecycle:
            preStop: { sleep: { seconds: {{ . }} } }
          {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson $values.resources }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            {{- if $global.tls.enabled }}
            - { name: tls, mountPath: /lictor/tls, readOnly: true }
            {{- end }}
            {{- if $global.acls.manageSystemACLs }}
            - { name: token, mountPath: /var/run/secrets/lictor, readOnly: true }
            {{- end }}
            {{- range $at, $volume := $values.extraVolumes }}
            - { name: userconfig-{{ $at }}, mountPath: "/consul/userconfig/{{ $volume.name }}", readOnly: true }
            {{- end }}
      volumes:
        - { name: tmp, emptyDir: { medium: Memory } }
        {{- if $global.tls.enabled }}
        {{- $ca := include "lictor.serverCa" $root | fromYaml }}
        - name: tls
          secret:
            secretName: {{ quote $ca.name }}
            items: [{ key: {{ quote $ca.key }}, path: ca.crt }]
        {{- end }}
        {{- if $global.acls.manageSystemACLs }}
        - name: token
          projected:
            sources: [{ serviceAccountToken: { audience: lictor, expirationSeconds: 3600, path: token } }]
        {{- end }}
        {{- range $at, $volume := $values.extraVolumes }}
        - name: userconfig-{{ $at }}
          {{ $volume.type }}:
            {{ eq $volume.type "secret" | ternary "secretName" "name" }}: {{ quote $volume.name }}
            {{- with $volume.items }}
            items: {{ toJson . }}
            {{- end }}
        {{- end }}
{{- end }}
