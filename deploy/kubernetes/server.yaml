apiVersion: v1
kind: ConfigMap
metadata:
  name: lictor-server
  namespace: lictor
data:
  server.hcl: |
    server           = true
    bootstrap_expect = 3
    # A server that is being replaced keeps its vote. Otherwise it would return without one, and the next restart would end the quorum.
    autopilot { min_quorum = 3 }
    # Other pods may only read from the API, for Prometheus.
    http_config { allow_write_http_from = ["127.0.0.0/8", "::1/128"] }
---
# Gives the servers names before they are ready, because they need them to find each other.
apiVersion: v1
kind: Service
metadata:
  name: lictor-server
  namespace: lictor
  labels: { app: lictor, component: server }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: lictor, component: server }
  ports:
    - { name: server, port: 8300, targetPort: server }
    - { name: serf-lan-tcp, port: 8301, targetPort: serf-lan-tcp }
    - { name: serf-lan-udp, port: 8301, targetPort: serf-lan-udp, protocol: UDP }
---
# Draining nodes never removes the quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: lictor-server
  namespace: lictor
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: lictor, component: server }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: lictor-server
  namespace: lictor
  labels: { app: lictor, component: server }
spec:
  serviceName: lictor-server
  replicas: 3
  # Pods start in parallel, because none is ready before a majority has started.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: lictor, component: server }
  template:
    metadata:
      labels: { app: lictor, component: server }
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 8500
        runAsGroup: 8500
        fsGroup: 8500
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: lictor, component: server }
      containers:
        - name: lictor
          image: lictor:dev
          args:
            [
              "agent",
              "-node=$(POD_NAME)",
              "-advertise=$(POD_IP)",
              '-hcl=addresses { http = "0.0.0.0" }',
              "-config-dir=/lictor/role",
              "-config-dir=/lictor/secrets",
            ]
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: LICTOR_RAFT_ADDRESS, value: "$(POD_IP):8300" }
          ports:
            - { name: http, containerPort: 8500 }
            - { name: server, containerPort: 8300 }
            - { name: serf-lan-tcp, containerPort: 8301 }
            - { name: serf-lan-udp, containerPort: 8301, protocol: UDP }
          # The API opens when the server has loaded its data, which may take ten minutes. It needs no leader for that.
          startupProbe:
            tcpSocket: { port: http }
            periodSeconds: 5
            failureThreshold: 120
          # A server is ready when it knows a leader and has a vote. A rollout stops the next server only then.
          readinessProbe:
            exec: { command: ["node", "/opt/lictor/healthcheck.mjs", "--voter"] }
            periodSeconds: 5
            timeoutSeconds: 4
          # Liveness checks only the port, because a server without a leader must not be restarted.
          livenessProbe:
            tcpSocket: { port: serf-lan-tcp }
            periodSeconds: 10
            failureThreshold: 6
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 250m, memory: 256Mi }
            limits: { memory: 1Gi }
          volumeMounts:
            - { name: data, mountPath: /lictor/data }
            - { name: common, mountPath: /lictor/config }
            - { name: role, mountPath: /lictor/role }
            - { name: secrets, mountPath: /lictor/secrets }
      volumes:
        - { name: common, configMap: { name: lictor-common } }
        - { name: role, configMap: { name: lictor-server } }
        - { name: secrets, secret: { secretName: lictor-server, defaultMode: 288 } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 10Gi } }
