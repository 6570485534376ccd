{{- /*
The Jobs `lictor kubernetes setup` and `lictor kubernetes cleanup`. Secrets are made there and not by the templates, so they are never in
the release's record, and `helm template` gives the same output each time.
*/}}
{{- range $command, $events := dict "setup" "pre-install,pre-upgrade" "cleanup" "pre-delete" }}
{{- $hook := dict "helm.sh/hook" $events "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- include "lictor.account" (list $ $command (list (printf "install.%s" $command)) (merge (dict "helm.sh/hook-weight" "-1") $hook)) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* A Job cannot be changed, so `kubectl apply` needs another one for other values. */}}
  {{- $digest := list $.Values $.Chart.Version | toJson | sha256sum | trunc 8 }}
  {{- include "lictor.metadata" (list $ (printf "%s-%s" $command $digest) $command) | nindent 2 }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 2
  # Helm deletes a Job that has succeeded. One that has failed stays for an hour, with its logs.
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        {{- include "lictor.podLabels" (list $ $command dict) | nindent 8 }}
        consul.hashicorp.com/connect-inject: "false"
      annotations:
        # The release's ConfigMaps do not exist yet when the first hook runs.
        settings: {{ include "lictor.settings" $ | quote }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ include "lictor.fullname" $ }}-{{ $command }}
      {{- include "lictor.podSpec" (list $ $command (pick $.Values.connectInject "tolerations" "nodeSelector")) | nindent 6 }}
      containers:
        - name: {{ $command }}
          {{- include "lictor.container" $ | nindent 10 }}
          args:
            - kubernetes
            - {{ $command }}
            - -settings=/lictor/settings/settings.json
            {{- if and (eq $command "cleanup") $.Values.global.argocd.enabled }}
            - -force
            {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 512Mi }
          volumeMounts:
            - { name: settings, mountPath: /lictor/settings, readOnly: true }
      volumes:
        - name: settings
          downwardAPI:
            items:
              - { path: settings.json, fieldRef: { fieldPath: "metadata.annotations['settings']" } }
{{- end }}
