apiVersion: v1
kind: Namespace
metadata:
  name: lictor
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
# The configuration of all agents, which the image's entrypoint reads from /lictor/config. Keys and certificates are in secrets: see README.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: lictor-common
  namespace: lictor
data:
  common.hcl: |
    retry_join = [
      "lictor-server-0.lictor-server.lictor.svc",
      "lictor-server-1.lictor-server.lictor.svc",
      "lictor-server-2.lictor-server.lictor.svc",
    ]
    retry_interval           = "5s"
    default_intention_policy = "deny"
    telemetry { prometheus_retention_time = "5m" }
    tls {
      defaults {
        ca_file         = "/lictor/secrets/ca.pem"
        cert_file       = "/lictor/secrets/cert.pem"
        key_file        = "/lictor/secrets/key.pem"
        verify_outgoing = true
      }
      internal_rpc {
        verify_incoming        = true
        verify_server_hostname = true
      }
    }
---
# Only agents may connect to the ports of Raft, RPC and gossip, and only pods with the label for Prometheus to the API.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: lictor-server
  namespace: lictor
spec:
  podSelector:
    matchLabels: { app: lictor, component: server }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app: lictor }
      ports:
        - { port: 8300, protocol: TCP }
        - { port: 8301, protocol: TCP }
        - { port: 8301, protocol: UDP }
    - from:
        - namespaceSelector: {}
          podSelector:
            matchLabels: { lictor-metrics: "yes" }
      ports:
        - { port: 8500, protocol: TCP }
---
# This configuration has no ACLs, so only pods with the label may use their node's agent.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: lictor-client
  namespace: lictor
spec:
  podSelector:
    matchLabels: { app: lictor, component: client }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app: lictor }
      ports:
        - { port: 8301, protocol: TCP }
        - { port: 8301, protocol: UDP }
    - from:
        - namespaceSelector: {}
          podSelector:
            matchLabels: { lictor-mesh: "yes" }
      ports:
        - { port: 8500, protocol: TCP }
