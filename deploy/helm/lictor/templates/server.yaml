{{- $name := include "lictor.fullname" . }}
{{- $global := .Values.global }}
{{- $server := .Values.server }}
{{- $api := include "lictor.api" . | fromYaml }}
{{- $gossipKey := include "lictor.gossipKey" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "lictor.metadata" (list . "server" "server") | nindent 2 }}
data:
  {{- include "lictor.serverConfig" . | nindent 2 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "lictor.metadata" (list . "server" "server") | nindent 2 }}
automountServiceAccountToken: false
{{- include "lictor.disruptionBudget" (list . "server" $server) }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "lictor.metadata" (list . "server" "server") | nindent 2 }}
spec:
  serviceName: {{ $name }}-server
  replicas: {{ $server.replicas }}
  # Pods start in parallel, because none is ready before a majority has started. A rollout still replaces one at a time.
  podManagementPolicy: Parallel
  {{- with $server.persistentVolumeClaimRetentionPolicy }}
  persistentVolumeClaimRetentionPolicy: {{ toJson . }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "lictor.selector" (list . "server") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "lictor.podLabels" (list . "server" $server) | nindent 8 }}
        consul.hashicorp.com/connect-inject: "false"
      annotations:
        consul.hashicorp.com/config-checksum: {{ include "lictor.serverConfig" . | sha256sum | quote }}
        {{- if include "lictor.servesMetrics" . }}
        prometheus.io/scrape: "true"
        prometheus.io/scheme: {{ $api.scheme }}
        prometheus.io/port: {{ quote $api.port }}
        prometheus.io/path: /v1/agent/metrics
        prometheus.io/param_format: prometheus
        {{- end }}
        {{- with $server.annotations }}
        {{- include "lictor.yaml" (list $ .) | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ $name }}-server
      {{- include "lictor.podSpec" (list . "server" $server) | nindent 6 }}
      containers:
        - name: lictor
          {{- include "lictor.container" . | nindent 10 }}
          args:
            - agent
            - -node=$(POD_NAME)
            - -advertise=$(POD_IP)
            {{- range $server.extraVolumes }}
            {{- if .load }}
            - -config-dir=/consul/userconfig/{{ .name }}
            {{- end }}
            {{- end }}
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            {{- with $gossipKey }}
            - { name: GOSSIP_KEY, valueFrom: { secretKeyRef: {{ fromYaml . | toJson }} } }
            {{- end }}
            {{- if $global.acls.manageSystemACLs }}
            - { name: MANAGEMENT_TOKEN, valueFrom: { secretKeyRef: {{ include "lictor.bootstrapToken" . | fromYaml | toJson }} } }
            {{- end }}
            # The kubelet fills in the secrets, and the image's entrypoint hands the text to the agent as a file in memory.
            - name: LICTOR_LOCAL_CONFIG
              value: |
                {{- if $gossipKey }}
                encrypt = "$(GOSSIP_KEY)"
                {{- end }}
                {{- if $global.acls.manageSystemACLs }}
                acl {
                  tokens {
                    initial_management = "$(MANAGEMENT_TOKEN)"
                    agent = "$(MANAGEMENT_TOKEN)"
                    {{- if .Values.dns.enabled }}
                    dns = "$(MANAGEMENT_TOKEN)"
                    {{- end }}
                  }
                }
                {{- end }}
            {{- range $variable, $value := $server.extraEnvironmentVars }}
            - { name: {{ quote $variable }}, value: {{ quote $value }} }
            {{- end }}
          ports:
            {{- range $port, $number := include "lictor.apiPorts" . | fromYaml }}
            - { name: {{ $port }}, containerPort: {{ $number }} }
            {{- end }}
            - { name: server, containerPort: 8300 }
            - { name: serflan-tcp, containerPort: 8301 }
            - { name: serflan-udp, containerPort: 8301, protocol: UDP }
            {{- if .Values.dns.enabled }}
            - { name: dns-tcp, containerPort: 8600 }
            - { name: dns-udp, containerPort: 8600, protocol: UDP }
            {{- end }}
          # The API opens when the server has loaded its data, which may take ten minutes. This path answers without a leader too.
          startupProbe:
            httpGet: { scheme: {{ upper $api.scheme }}, port: {{ $api.scheme }}, path: /v1/status/leader }
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 600
          # This path answers 200 without a leader, and 503 with the cause while the server cannot write its log.
          livenessProbe:
            httpGet: { scheme: {{ upper $api.scheme }}, port: {{ $api.scheme }}, path: /v1/status/leader }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          # A rollout stops the next server only when this one votes. An election is over before the probe has failed often enough.
          readinessProbe:
            httpGet: { scheme: {{ upper $api.scheme }}, port: {{ $api.scheme }}, path: /v1/status/lictor/ready }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 8
          # The server answers until the Services have dropped it. At SIGTERM it then hands over its leadership, and keeps its vote.
          lifecycle:
            preStop: { sleep: { seconds: 2 } }
          resources: {{ toJson $server.resources }}
          volumeMounts:
            - { name: data, mountPath: /lictor/data }
            - { name: config, mountPath: /lictor/config, readOnly: true }
            {{- if $global.tls.enabled }}
            - { name: tls, mountPath: /lictor/tls, readOnly: true }
            {{- end }}
            {{- range $index, $volume := $server.extraVolumes }}
            - { name: userconfig-{{ $index }}, mountPath: /consul/userconfig/{{ $volume.name }}, readOnly: true }
            {{- end }}
      volumes:
        - { name: config, configMap: { name: {{ $name }}-server } }
        {{- if $global.tls.enabled }}
        {{- $ca := include "lictor.serverCa" . | fromYaml }}
        - name: tls
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: {{ quote $ca.name }}
                  items: [{ key: {{ quote $ca.key }}, path: ca.crt }]
              - secret:
                  name: {{ $server.serverCert.secretName | default (printf "%s-server-cert" $name) | quote }}
                  items: [{ key: tls.crt, path: tls.crt }, { key: tls.key, path: tls.key }]
        {{- end }}
        {{- range $index, $volume := $server.extraVolumes }}
        - name: userconfig-{{ $index }}
          {{ $volume.type }}:
            {{ eq $volume.type "secret" | ternary "secretName" "name" }}: {{ quote $volume.name }}
            {{- with $volume.items }}
            items: {{ toJson . }}
            {{- end }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ quote $server.storage }} } }
        {{- with $server.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
