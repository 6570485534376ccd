{{- $name := include "lictor.fullname" . }}
{{- $global := .Values.global }}
{{- $controller := .Values.connectInject }}
{{- $api := include "lictor.api" . | fromYaml }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "lictor.metadata" (list . "controller" "controller") | nindent 2 }}
data:
  settings.json: {{ include "lictor.settings" . | quote }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "lictor.metadata" (list . "controller" "controller") | nindent 2 }}
spec:
  selector:
    {{- include "lictor.selector" (list . "controller") | nindent 4 }}
  ports:
    - { name: webhooks, port: 443, targetPort: webhooks }
{{- include "lictor.disruptionBudget" (list . "controller" $controller) }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "lictor.metadata" (list . "controller" "controller") | nindent 2 }}
spec:
  replicas: {{ $controller.replicas }}
  # The Service reaches a replica only a moment after it is ready, and neither an install nor a rollout may go on before that.
  minReadySeconds: 2
  # Annotated pods cannot be created while no replica is ready.
  strategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  selector:
    matchLabels:
      {{- include "lictor.selector" (list . "controller") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "lictor.podLabels" (list . "controller" $controller) | nindent 8 }}
        consul.hashicorp.com/connect-inject: "false"
      annotations:
        consul.hashicorp.com/config-checksum: {{ include "lictor.settings" . | sha256sum | quote }}
        {{- if $global.metrics.enabled }}
        prometheus.io/scrape: "true"
        prometheus.io/port: "9444"
        {{- end }}
        {{- with $controller.annotations }}
        {{- include "lictor.yaml" (list $ .) | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ $name }}-controller
      {{- include "lictor.podSpec" (list . "controller" $controller) | nindent 6 }}
      containers:
        - name: controller
          {{- include "lictor.container" . | nindent 10 }}
          args: [kubernetes, controller, -settings=/lictor/settings/settings.json, "-metrics-addr=:9444"]
          env:
            - { name: CONSUL_HTTP_ADDR, value: "{{ $api.scheme }}://{{ $name }}-api.{{ .Release.Namespace }}.svc:{{ $api.port }}" }
            {{- if $global.tls.enabled }}
            - { name: CONSUL_CACERT, value: /lictor/tls/ca.crt }
            - { name: CONSUL_TLS_SERVER_NAME, value: "server.{{ $global.datacenter }}.{{ $global.domain }}" }
            {{- end }}
            {{- if $global.acls.manageSystemACLs }}
            - { name: CONSUL_HTTP_TOKEN_FILE, value: /lictor/acl/token }
            {{- end }}
          ports:
            - { name: webhooks, containerPort: 8443 }
            - { name: metrics, containerPort: 9444 }
          startupProbe:
            tcpSocket: { port: webhooks }
            periodSeconds: 1
            failureThreshold: 300
          readinessProbe:
            httpGet: { scheme: HTTPS, port: webhooks, path: /ready }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 5
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson $controller.resources }}
          volumeMounts:
            - { name: settings, mountPath: /lictor/settings, readOnly: true }
            {{- if $global.tls.enabled }}
            - { name: tls, mountPath: /lictor/tls, readOnly: true }
            {{- end }}
            {{- if $global.acls.manageSystemACLs }}
            - { name: acl, mountPath: /lictor/acl, readOnly: true }
            {{- end }}
      volumes:
        - { name: settings, configMap: { name: {{ $name }}-controller } }
        {{- if $global.tls.enabled }}
        {{- $ca := include "lictor.serverCa" . | fromYaml }}
        - name: tls
          secret:
            secretName: {{ quote $ca.name }}
            items: [{ key: {{ quote $ca.key }}, path: ca.crt }]
        {{- end }}
        {{- if $global.acls.manageSystemACLs }}
        {{- $token := include "lictor.bootstrapToken" . | fromYaml }}
        - name: acl
          secret:
            secretName: {{ quote $token.name }}
            defaultMode: 288
            items: [{ key: {{ quote $token.key }}, path: token }]
        {{- end }}
